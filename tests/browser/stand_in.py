"""A stand-in for the agent, for what page_server can't do: many clusters, logins, changes of windows, and late or lost answers.

It serves the page from the sources. A test changes its fields, and then calls `publish`.
"""
import json
import mimetypes
import threading
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote, urlsplit

from chromium import Browser

PAGE = Path(__file__).resolve().parents[2] / "exporters" / "web" / "page"
PULSE_SECONDS = 0.2
PARTS = ("zookeeper", "metadata", "coordinator", "overlord", "queries", "data", "ingestion")


def now():
    return datetime.now(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


class StandIn(ThreadingHTTPServer):
    def __init__(self, clusters, brokers):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.faults = dict(clusters)  # for each cluster: None, or the severity of an alert about its first Broker
        self.brokers = brokers
        self.windows, self.posts = [], []
        self.may_set, self.refuses_login, self.is_gone = True, False, False
        self.before_answer = lambda path: True  # False: the answer is lost
        self.published = threading.Event()
        self.publish()
        self.past = self.document

    def publish(self):
        faults = self.faults.copy()  # another thread may change them
        self.document = {"agent": "watch1:19105", "version": "0", "taken": now(),
                         "clusters": [self.cluster(*each) for each in faults.items()],
                         "alerts": [self.alert(*each) for each in faults.items() if each[1]]}
        self.published.set()

    def cluster(self, name, fault):
        stands = fault != "critical"
        nodes = [{"node": node, "state": "up", "note": ""} for node in self.brokers]
        return {"name": name, "stands": stands, "sentence": f"{name} is {'healthy' if stands else 'broken'}.", "complete": True,
                "parts": dict.fromkeys(PARTS, "proved") | {"queries": "proved" if stands else "broken"}, "headroom": {"broker": 1},
                "tiers": [{"tier": "broker", "headroom": 1, "nodes": nodes}], "windows": list(self.windows),
                "picture": {"culprits": [{"tier": "broker", "node": self.brokers[0]}] if fault else [], "connections": []},
                "supervisors": [], "workers": [], "data_sources": [], "invariants": [], "passed_checks": 1, "not_watched": []}

    def alert(self, name, severity):
        return {"alert": "DruidHaNodeDown", "druid_cluster": name, "tier": "broker", "node": self.brokers[0], "severity": severity,
                "state": "firing", "since": now(), "summary": f"Queries of {name} fail", "description": f"{name} got HTTP 500: <b>no</b>.",
                "first_step": "Read its log.", "runbook_url": "runbooks/", "evidence": [], "probable_cause": "",
                "changed_before": [], "differs": [], "related": []}

    def node(self, cluster, node):
        return {"agent": "watch1:19105", "taken": now(), "cluster": cluster, "node": node, "may_set_maintenance": self.may_set,
                "ok_to_stop_text": f"Yes: you may stop {node} of {cluster}.",
                "questions": [{"tier": "broker", "question": "readiness", "ok": True, "said": f"ready in {cluster}", "failures": [],
                               "shows_fault": bool(self.faults[cluster])}]}

    def change_window(self, action, query):
        """Does not publish, so that a test sees what the page shows before the next document."""
        self.posts.append((action, query))
        if action == "begin":
            window = {"id": f"w{len(self.posts)}", "title": query["node"], "nodes": [query["node"]], "from": now(), "to": now(),
                      "set_by": "alice", "reason": query.get("reason", "")}
            self.windows.append(window)
        else:
            (window,) = [each for each in self.windows if each["id"] == query["node"]]
            self.windows.remove(window)
        return {"windows": [window], "survives_restart": False}


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def handle(self):
        with suppress(ConnectionError):  # the page has ended its request
            super().handle()

    def send(self, status, body, kind="application/json"):
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.end_headers()
        self.wfile.write(body if isinstance(body, bytes) else json.dumps(body).encode())

    def do_POST(self):
        url = urlsplit(self.path)
        if self.server.may_set:
            self.send(200, self.server.change_window(url.path.rpartition("/")[2], dict(parse_qsl(url.query))))
        else:
            self.send(403, {"error": "you may not change maintenance windows"})

    def do_GET(self):
        path = urlsplit(self.path).path
        if not path.startswith("/api/v1/"):
            file = PAGE / (path[1:] or "index.html")
            self.send(200, file.read_bytes(), mimetypes.guess_type(file)[0])
        elif self.server.refuses_login:
            self.send(401, b"Unauthorized", "text/plain")
        else:
            document = self.server.document  # a late answer is also old
            if not self.server.is_gone and self.server.before_answer(path):
                self.answer([unquote(each) for each in path.split("/")[3:]], document)

    def answer(self, words, document):
        if at := dict(parse_qsl(urlsplit(self.path).query)).get("at"):
            document = self.server.past | {"taken": at}
        match words:
            case ["state"]:
                self.send(200, document)
            case ["clusters", cluster, "nodes", node]:
                self.send(200, self.server.node(cluster, node))
            case ["changes"]:
                self.stream_changes()
            case _:
                self.send(503, {"error": "the stand-in has no history"})

    def stream_changes(self):
        self.send(200, b"", "text/event-stream")
        told = None
        while not self.server.is_gone:
            document = self.server.document
            event = "pulse" if document is told else "changed"
            self.wfile.write(f"event: {event}\ndata: {json.dumps({'taken': now()})}\n\n".encode())
            told = document
            self.server.published.wait(PULSE_SECONDS)
            self.server.published.clear()


@contextmanager
def page_with(clusters, brokers=("b1:8082", "b2:8082"), address="", **window):
    """A browser that shows the page of a stand-in, and the stand-in. An error in the page's scripts fails the test."""
    with StandIn(clusters, brokers) as agent, Browser() as page:
        threading.Thread(target=agent.serve_forever, args=(0.05,), daemon=True).start()
        try:
            page.open(agent.url + address, **window)
            yield page, agent
            assert page.complaints == [], page.complaints
        finally:
            agent.is_gone = True
            agent.shutdown()


def await_text(page, selector, text):
    page.wait(f"document.querySelector({selector!r})?.checkVisibility() && "
              f"document.querySelector({selector!r}).innerText.includes({text!r})")


def open_node(page, node):
    page.click(f"#picture [title='{node}']")
    await_text(page, "#questions", "readiness")
