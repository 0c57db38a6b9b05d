"""Reports the end of processes with as little work as possible: python3 close_watcher.py RECEIVER_PORT HOST:PORT...

It keeps a connection to each process. When one ends, it connects again until the host refuses, because only that proves the end. Then it
sends an alert on a connection that is already open. So its time is what the kernel and the receiver need: no watcher can be much faster.
It also prints when each connection has ended. No watcher can know anything before that.
"""
import contextlib
import json
import selectors
import socket
import sys
import time

ALERT = "ProcessEnded"


def connect(node):
    host, _, port = node.rpartition(":")
    connection = socket.socket()
    connection.connect((host, int(port)))
    return connection


def request_about(node):
    body = json.dumps([{"labels": {"alertname": ALERT, "node": node}}])
    return f"POST /api/v2/alerts HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


def await_refusal(node):
    """The kernel closes the listening socket of a killed process last. Until then it accepts connections, and resets them later."""
    with contextlib.suppress(ConnectionRefusedError):
        while True:
            with contextlib.suppress(ConnectionResetError, TimeoutError), connect(node) as connection:
                connection.settimeout(0.01)  # if the listening socket closes during the handshake, the reset may never come
                connection.recv(1)


def read_answer(receiver):
    """The body of the receiver's answer is {}."""
    while (part := receiver.recv(4096)) and not part.endswith(b"}"):
        pass


def watch(receiver_port, nodes):
    """Runs until it is stopped."""
    receiver = connect(f"127.0.0.1:{receiver_port}")
    receiver.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    kept = selectors.DefaultSelector()
    for node in nodes:
        kept.register(connect(node), selectors.EVENT_READ, (node, request_about(node)))
    print("watching", flush=True)
    while True:
        for ended, _ in kept.select():
            node, request = ended.data
            closed = time.monotonic()
            await_refusal(node)
            receiver.sendall(request)
            read_answer(receiver)
            print("closed", node, closed, flush=True)
            kept.unregister(ended.fileobj)


if __name__ == "__main__":
    watch(sys.argv[1], sys.argv[2:])
