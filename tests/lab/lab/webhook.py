"""Runs a server inside the test process that keeps every HTTP request, with its time."""
import contextlib
import http.server
import json
import threading
import time
from dataclasses import dataclass, field

from . import wait


@dataclass
class Received:
    at: float  # time.monotonic()
    method: str
    path: str
    headers: dict = field(repr=False)
    body: bytes = field(repr=False)

    @property
    def json(self):
        return json.loads(self.body)


class Webhook:
    """`status` is the status of its answers: a number, or a function of the request. It can be changed at any time. The function may
    also return the status, the body and the headers."""

    def __init__(self, lab, name="webhook", status=200, host="127.0.0.1"):
        self.host, self.port = host, lab.port(name)
        self.url = f"http://{host}:{self.port}/"
        self.status = status
        self.received = []
        self._server = None

    def start(self):
        webhook = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            # As Alertmanager does. Otherwise, the body of each answer waits 40 ms for an acknowledgement, and so does the next request.
            disable_nagle_algorithm = True

            def answer(self):
                body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
                request = Received(time.monotonic(), self.command, self.path, dict(self.headers), body)
                status = webhook.status(request) if callable(webhook.status) else webhook.status
                webhook.received.append(request)
                status, body, headers = status if isinstance(status, tuple) else (status, b"{}", {})
                self.send_response(status)
                for header in {"Content-Length": len(body), **headers}.items():
                    self.send_header(*header)
                self.end_headers()
                self.wfile.write(body)

            def handle(self):
                with contextlib.suppress(ConnectionError):  # a client that is killed
                    super().handle()

            do_GET = do_POST = do_PUT = answer

            def log_message(self, *_):
                pass

        self._server = http.server.ThreadingHTTPServer((self.host, self.port), Handler)
        self._server.daemon_threads = True
        threading.Thread(target=self._server.serve_forever, args=(0.05,), name="webhook", daemon=True).start()
        return self

    def stop(self):
        if self._server:
            self._server.shutdown()
            self._server.server_close()
            self._server = None

    def await_request(self, predicate, seconds, what="a request"):
        """Waits for a request for which `predicate` is true, and returns the first one. Requests that came before count, too."""
        seen = 0

        def found():  # checks each request only once, because there may be thousands
            nonlocal seen
            for request in self.received[seen:]:
                seen += 1
                if predicate(request):
                    return request
            return None

        return wait.until(found, seconds, what)

    def alerts(self):
        """Every alert that it got, with its time: from Alertmanager's notifications (webhook format), and from requests to
        Alertmanager's API."""
        documents = [(request, request.json) for request in list(self.received) if request.body]
        return [(request.at, alert) for request, document in documents
                for alert in (document["alerts"] if isinstance(document, dict) and "alerts" in document
                              else document if isinstance(document, list) else [])]

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()
