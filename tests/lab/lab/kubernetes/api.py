"""A small client of the API of Kubernetes."""
import contextlib
import http.client
import json
import ssl
import threading
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

Object = dict[str, Any]

HOST = "10.96.0.1"
NAMESPACE = "druid"
ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")


def now(exact_to: str = "seconds") -> str:
    return datetime.now(UTC).isoformat(timespec=exact_to).replace("+00:00", "Z")


class Api:
    """A path without a slash at its beginning is in the lab's namespace, as in "pods/db-0". An error of the server raises
    OSError: FileNotFoundError if there is no such object, and FileExistsError for a conflict."""

    def __init__(self, authority: Path, token: str, timeout: float = 60) -> None:
        self.context = ssl.create_default_context(cafile=authority)
        self.token, self.timeout = token, timeout

    def _open(self, method: str, path: str, body: Object | None, timeout: float | None) -> http.client.HTTPResponse:
        connection = http.client.HTTPSConnection(HOST, timeout=timeout, context=self.context)
        headers = {"Authorization": f"Bearer {self.token}", "Connection": "close",
                   "Content-Type": "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"}
        target = path if path.startswith("/") else f"/api/v1/namespaces/{NAMESPACE}/{path}"
        connection.request(method, target, json.dumps(body).encode() if body else None, headers)
        answer = connection.getresponse()
        if answer.status >= 400:
            error = {404: FileNotFoundError, 409: FileExistsError}.get(answer.status, OSError)
            raise error(f"{method} {path}: {answer.status} {answer.read().decode()}")
        return answer

    def send(self, method: str, path: str, body: Object | None = None) -> Object:
        with self._open(method, path, body, self.timeout) as answer:
            return dict(json.load(answer))

    def get(self, path: str) -> Object:
        return self.send("GET", path)

    def is_ready(self) -> bool:
        with self._open("GET", "/readyz", None, self.timeout) as answer:
            return answer.read() == b"ok"

    def token_of(self, account: str, **spec: Object) -> str:
        return str(self.send("POST", f"serviceaccounts/{account}/token", {"spec": {"expirationSeconds": 86400, **spec}})["status"]["token"])

    def watch(self, path: str, changed: Callable[[str, Object], None]) -> None:
        """Calls `changed` in another thread, with the type of each event and its object, until the API server ends."""
        def follow() -> None:
            with contextlib.suppress(OSError, http.client.HTTPException), events:
                for event in map(json.loads, events):
                    changed(event["type"], event["object"])

        events = self._open("GET", f"{path}?watch=1&resourceVersion=0&timeoutSeconds=86400", None, None)
        threading.Thread(target=follow, daemon=True).start()
