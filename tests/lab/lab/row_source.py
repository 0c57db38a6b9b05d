"""Serves rows over HTTP to Druid's batch tasks, slowly or not to the end.

    /rows.csv?day=1&seconds=300   sends rows of 2024-01-01 steadily for that time
    /rows.csv?day=1               sends 1000 rows, and then nothing more
"""
import contextlib
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Event
from urllib.parse import parse_qsl, urlsplit

from .path import PYTHONPATH
from .place import Lab
from .server import Server

ROWS_AT_ONCE = 1000  # more than a task's buffers hold back


class RowSource(Server):
    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, "row-source")
        self.port = lab.port("row-source")

    def command(self) -> list[object]:
        return [sys.executable, "-m", "lab.row_source", self.port]

    def environment(self) -> dict[str, str]:
        return {"PYTHONPATH": PYTHONPATH}

    def ready(self) -> bool:
        socket.create_connection(("127.0.0.1", self.port), 1).close()
        return True

    def input_source(self, seconds: int | None, day: int = 1) -> dict[str, object]:
        """For a task that reads for that time. With None, it hangs."""
        self.start().await_ready()
        query = f"{day=}" if seconds is None else f"{day=}&{seconds=}"
        return {"type": "http", "uris": [f"http://127.0.0.1:{self.port}/rows.csv?{query}"]}


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        asked = {key: int(value) for key, value in parse_qsl(urlsplit(self.path).query)}
        rows = f"2024-01-{asked['day']:02}T00:00:00Z,1\n".encode() * ROWS_AT_ONCE
        with contextlib.suppress(ConnectionError):  # the task was canceled
            self.wfile.write(rows)
            if "seconds" not in asked:
                Event().wait()
            for _ in range(asked["seconds"] // 5):
                time.sleep(5)
                self.wfile.write(rows)


if __name__ == "__main__":
    ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), _Handler).serve_forever()
