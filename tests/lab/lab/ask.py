"""Asks servers short questions. Each has its own connection and a deadline, and follows no redirect."""
import contextlib
import http.client
import json
import socket
from urllib.parse import urlsplit

default_headers: dict[str, dict[str, str]] = {}  # by host:port; for servers that demand a login


class Answer:
    def __init__(self, status, headers, body):
        self.status, self.headers, self.body = status, headers, body

    @property
    def text(self):
        return self.body.decode("utf-8", "replace")

    @property
    def json(self):
        try:
            return json.loads(self.body)
        except ValueError as error:  # a server that is starting answers with HTML or an empty body
            raise ConnectionError(f"HTTP {self.status} without JSON: {self.body[:80]!r}") from error


def _connection(url, timeout, context):
    parts = urlsplit(url)
    if parts.scheme == "https":
        return http.client.HTTPSConnection(parts.hostname, parts.port, timeout=timeout, context=context)
    return http.client.HTTPConnection(parts.hostname, parts.port, timeout=timeout)


def _request(method, url, body, headers, timeout, context):
    parts = urlsplit(url)
    connection = _connection(url, timeout, context)
    try:
        target = (parts.path or "/") + ("?" + parts.query if parts.query else "")
        connection.request(method, target, body, default_headers.get(parts.netloc, {}) | headers)
        answer = connection.getresponse()
        return Answer(answer.status, dict(answer.getheaders()), answer.read())
    except http.client.HTTPException as error:
        raise ConnectionError(f"{url}: {error!r}") from error
    finally:
        connection.close()


def get(url, timeout=2.0, headers=None, context=None):
    """Sends a GET request. For https, `context` is a context of the ssl module, if this machine does not trust the certificate anyway."""
    return _request("GET", url, None, headers or {}, timeout, context)


def post(url, document, timeout=5.0, context=None, headers=None):
    return _request("POST", url, json.dumps(document), {"Content-Type": "application/json", **(headers or {})}, timeout, context)


def post_nothing(url, timeout=30.0, headers=None):
    """Sends a POST request without a body, for example to make a server read its configuration again."""
    return _request("POST", url, None, headers or {}, timeout, None)


def delete(url, timeout=30.0):
    return _request("DELETE", url, None, {}, timeout, None)


def says_ok(url, timeout=2.0, context=None):
    """True if `url` answers 200; False for every other status, and if there is no answer."""
    try:
        return get(url, timeout, context=context).status == 200
    except OSError:
        return False


def talk(port, text, timeout=2.0, address="127.0.0.1", context=None):
    """Sends `text` and reads until the other side closes the connection. This is for ZooKeeper's four-letter words and HAProxy's
    runtime API. Uses TLS if there is a `context` of the ssl module."""
    with contextlib.ExitStack() as open_ones:
        connection = open_ones.enter_context(socket.create_connection((address, port), timeout))
        if context:
            connection = open_ones.enter_context(context.wrap_socket(connection, server_hostname=address))
        connection.sendall(text.encode())
        parts = []
        while part := connection.recv(65536):
            parts.append(part)
    return b"".join(parts).decode("utf-8", "replace")
