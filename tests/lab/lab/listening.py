"""Tells whether a process listens on a TCP port. It asks the kernel (sock_diag), so the listening process does not notice. It asks for
one port only, because fifty paths may ask twenty times a second, and a list of all ports takes longer with each server that runs."""
import errno
import socket
import struct

_NETLINK_SOCK_DIAG, _SOCK_DIAG_BY_FAMILY = 4, 20
_REQUEST = 1
_ERROR = 2
_TCP_LISTEN = 10
_HEADER = struct.Struct("=IHHII")  # nlmsghdr: length, type, flags, number, sender
_LOOPBACK = socket.inet_aton("127.0.0.1")
_ANY_COOKIE = b"\xff" * 8


def is_listening(port: int) -> bool:
    """Whether a connection to 127.0.0.1 at this port would find a listener, in the network namespace of this process."""
    # inet_diag_req_v2: family, protocol, one bit for each state; then own port, own address and cookie. The peer is left empty.
    wanted = (struct.pack("=BB2xI", socket.AF_INET, socket.IPPROTO_TCP, 1 << _TCP_LISTEN)
              + struct.pack(">H2x16s20x8s", port, _LOOPBACK, _ANY_COOKIE))
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, _NETLINK_SOCK_DIAG) as kernel:
        kernel.send(_HEADER.pack(_HEADER.size + len(wanted), _SOCK_DIAG_BY_FAMILY, _REQUEST, 1, 0) + wanted)
        answer = kernel.recv(1024)
    if _HEADER.unpack_from(answer)[1] != _ERROR:
        return True
    error = -struct.unpack_from("=i", answer, _HEADER.size)[0]
    if error != errno.ENOENT:
        raise OSError(error, f"the kernel does not tell who listens on port {port}")
    return False
