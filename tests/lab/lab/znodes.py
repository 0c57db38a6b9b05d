"""Reads and writes znodes without a client library."""
import re
import socket
import struct

_CREATE, _DELETE, _GET_DATA, _SET_DATA, _GET_CHILDREN, _PING, _RECONFIGURE, _CLOSE = 1, 2, 4, 5, 8, 11, 16, -11
_OF_A_PING, _OF_A_LOGIN = -2, -4  # the answer has these numbers in place of the request's number
_LOGIN = 100
_NO_NODE, _NODE_EXISTS = -101, -110

# An ACL with one entry: all permissions for world:anyone. Druid's znodes have it by default.
_OPEN = struct.pack(">iii5si6s", 1, 31, 5, b"world", 6, b"anyone")
# All permissions, but only for the user of this session. Druid does that with druid.zk.service.acl=true.
_PRIVATE = struct.pack(">iii4si", 1, 31, 4, b"auth", 0)
_EPHEMERAL, _SEQUENTIAL = 1, 2


class NoNode(Exception):
    pass


class Session:
    """A client session with one ZooKeeper member. `timeout` is how long it waits for an answer, `lasts` is the session timeout; both in
    seconds."""

    def __init__(self, port, timeout=10.0, address="127.0.0.1", lasts=10):
        self.socket = socket.create_connection((address, port), timeout)
        self.stream = self.socket.makefile("rb")
        self.requests = 0
        # protocol version, last zxid seen, session timeout in ms, session id, password, read-only
        try:
            self._send(struct.pack(">iqiqi16s?", 0, 0, 1000 * lasts, 0, 16, b"", False))
            self._receive()
        except OSError:
            self.stream.close()
            self.socket.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        try:
            self._send(struct.pack(">ii", 0, _CLOSE))  # else the session would exist until it expires
        except OSError:
            pass
        self.stream.close()
        self.socket.close()

    def log_in(self, user, password):
        """Logs in with the scheme `digest`. The server accepts any user and password."""
        self._send(struct.pack(">iii", _OF_A_LOGIN, _LOGIN, 0) + _string("digest") + _string(f"{user}:{password}"))
        self._receive()

    def end(self):
        """Closes the session, and returns when its ephemeral znodes are gone."""
        try:
            self._send(struct.pack(">ii", 0, _CLOSE))
            while True:
                self._receive()
        except OSError:  # the server closes the connection when the session has ended
            self.close()

    def _send(self, payload):
        self.socket.sendall(struct.pack(">i", len(payload)) + payload)

    def _receive(self):
        head = self.stream.read(4)
        if len(head) < 4:
            raise ConnectionError("ZooKeeper closed the connection")
        return self.stream.read(struct.unpack(">i", head)[0])

    def _request(self, kind, path, rest):
        self.requests += 1
        self._send(struct.pack(">ii", self.requests, kind) + _string(path) + rest)

    def _ask(self, kind, path, rest=b"\0", accepted=()):  # the default `rest` means: without a watch
        self._request(kind, path, rest)
        request = _OF_A_PING
        while request == _OF_A_PING:
            answer = self._receive()
            request, _, error = struct.unpack_from(">iqi", answer)
        if error == _NO_NODE:
            raise NoNode(path)
        if error and error not in accepted:
            raise ConnectionError(f"ZooKeeper error {error} for {path}")
        return answer[16:]

    def children(self, path):
        answer = self._ask(_GET_CHILDREN, path)
        (count,), at, names = struct.unpack_from(">i", answer), 4, []
        for _ in range(count):
            (length,) = struct.unpack_from(">i", answer, at)
            names.append(answer[at + 4:at + 4 + length].decode())
            at += 4 + length
        return names

    def data(self, path):
        return _buffer(self._ask(_GET_DATA, path))

    def create(self, path, data=b"", private=False):
        """Creates a persistent znode, and also the missing ones above it. Does not change a znode that exists. Everybody may read it,
        unless it is `private`."""
        above = path.rpartition("/")[0]
        if above:
            self.create(above, private=private)
        self._create(path, data, 0, accepted=[_NODE_EXISTS], acl=_PRIVATE if private else _OPEN)

    def create_ephemeral(self, path, data=b"", sequential=False):
        """Creates a znode that ends with this session, and returns its path. If it is `sequential`, ZooKeeper adds a number to its
        name."""
        self.create(path.rpartition("/")[0])
        return self._create(path, data, _EPHEMERAL | (_SEQUENTIAL if sequential else 0))

    def _create(self, path, data, flags, accepted=(), acl=_OPEN):
        rest = struct.pack(">i", len(data)) + data + acl + struct.pack(">i", flags)
        answer = self._ask(_CREATE, path, rest, accepted)
        return _buffer(answer).decode() if answer else path

    def delete(self, path):
        """Deletes a znode, whatever its version is."""
        self._ask(_DELETE, path, struct.pack(">i", -1))

    def ping(self):
        """Tells the server that this session is alive. The next request reads the answer."""
        self._send(struct.pack(">ii", _OF_A_PING, _PING))

    def pile_up(self, requests):
        """Sends `requests` writes, and does not read the answers. The requests wait in the server while they can't be committed."""
        for _ in range(requests):
            self._request(_SET_DATA, "/", struct.pack(">ii", 0, -1))

    def write(self, path, data):
        """Writes the data of a znode, whatever its version is."""
        self._ask(_SET_DATA, path, struct.pack(">i", len(data)) + data + struct.pack(">i", -1))

    def reconfigure(self, joining="", leaving=""):
        """Changes the members of a dynamic ensemble, and returns its new configuration. `joining` has server lines to add or change,
        `leaving` has numbers of members to remove; both are separated by commas."""
        # The first -1 means: no list of all members. The second one means: whatever the version of the present configuration is.
        return _buffer(self._ask(_RECONFIGURE, joining, _string(leaving) + struct.pack(">iq", -1, -1))).decode()


def _string(text):
    return struct.pack(">i", len(text.encode())) + text.encode()


def _buffer(answer):
    """The bytes of the first field of an answer."""
    (length,) = struct.unpack_from(">i", answer)
    return answer[4:4 + max(length, 0)]


def latch(port, path):
    """The URLs in a leader latch, as Druid writes them there. The first one holds the latch."""
    with Session(port) as session:
        try:
            children = session.children(path)
        except NoNode:
            return []
        standing = []
        for child in sorted(children, key=lambda name: int(re.search(r"latch-(\d+)$", name)[1])):
            try:
                standing.append(session.data(f"{path}/{child}").decode())
            except NoNode:
                pass  # the child has gone between the two questions
        return standing
