"""A stand-in for a mail server, inside the test process. It keeps every mail. It has no TLS and no login."""
import contextlib
import email.policy
import socketserver
import threading
from collections.abc import Iterator
from email.message import EmailMessage, Message
from email.parser import BytesParser


@contextlib.contextmanager
def standin_smtp(port: int) -> Iterator[list[Message]]:
    """Gives the list to which it adds each mail."""
    mails: list[Message] = []

    class Session(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            self.wfile.write(b"220 stand-in\r\n")
            for command in self.rfile:
                if command == b"DATA\r\n":
                    self.wfile.write(b"354 go on\r\n")
                    self.read_mail()
                self.wfile.write(b"221 bye\r\n" if command == b"QUIT\r\n" else b"250 ok\r\n")

        def read_mail(self) -> None:
            text = b""
            for line in self.rfile:
                if line == b".\r\n":
                    mails.append(BytesParser(EmailMessage, policy=email.policy.default).parsebytes(text))
                    return
                text += line.removeprefix(b".")

    class Listener(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True

    with Listener(("127.0.0.1", port), Session) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield mails
        finally:
            server.shutdown()
