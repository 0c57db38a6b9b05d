"""The answers of the stand-ins for Druid's processes, by path. Status, headers and body come from answers of real Druid, captured in
tests/fixtures/druid. They are sent as Jetty sends them: JSON in chunks, and SQL with a trailer. Only the leader, addresses, properties,
servers and times are the stand-in's own."""
import base64
import functools
import json
import time
from datetime import datetime, timezone
from email.utils import formatdate
from pathlib import Path

from .standin_timeline import QUERY, SOURCES, timeline_of

CAPTURES = Path(__file__).resolve().parents[2] / "fixtures" / "druid"
API = {"coordinator": "/druid/coordinator/v1", "overlord": "/druid/indexer/v1"}
TASK_RUNNER = "/druid-internal/v1/httpRemoteTaskRunner"
SQL = "/druid/v2/sql"
LOOKUPS = "/druid/listen/v1/lookups"

OF_TASK_RUNNER = {"pendingTasksQueue": "[]", "workerSyncerDebugInfo": "{}"}
WITHOUT_TASKS = {"tasks": "[]", "runningTasks": "[]", "pendingTasks": "[]", **OF_TASK_RUNNER}
# The status and the body for configurations that nobody has set.
UNSET = {"config/compaction": (200, (CAPTURES.with_name("druid-changes") / "compaction-unset.json").read_text().strip()),
         "lookups/config/all": (404, ""), "worker": (200, "")}

# The requests that only the leader answers. A standby redirects them. The audit history gets 404, unless a test sets an answer:
# a 200 would prove to the agent that the database works, and a stand-in has no database.
LEADERS_OWN = {"coordinator": ("loadstatus", "loadqueue", "config", "duties", "cluster", "servers", "rules", *OF_TASK_RUNNER,
                               "config/compaction", "lookups/config/all"),
               "overlord": ("workers", "supervisor", "tasks", "runningTasks", "pendingTasks", "worker")}
NEED_CONFIG = ("/status/properties", LOOKUPS, f"{API['coordinator']}/config/compaction", f"{API['coordinator']}/lookups/config/all",
               f"{API['overlord']}/worker")
UNSECURED = ("/isLeader", "/status/health", "/readiness")
NOT_FOUND = b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"


class Capture:
    """One captured answer, as `curl -si` wrote it: the head, the body and the trailer after the body."""

    def __init__(self, name):
        text = (CAPTURES / f"{name}.txt").read_bytes().decode().replace("\r\n", "\n")
        head, _, rest = text.partition("\n\n")
        self.head = head.split("\n")
        with_trailer = any(line.startswith("Trailer: ") for line in self.head)
        self.body, self.trailer = rest.rstrip("\n").split("\n") if with_trailer else (rest, "")

    def answer(self, body=None, **headers):
        """The bytes of this answer, with another body and other values of its headers if they are given."""
        body = self.body if body is None else body
        headers.setdefault("Date", formatdate(usegmt=True))
        head = [f"{name}: {headers[name]}" if (name := line.partition(":")[0]) in headers else line for line in self.head]
        if "Transfer-Encoding: chunked" in head:
            body = (f"{len(body):x}\r\n{body}\r\n" if body else "") + "0\r\n" + (self.trailer and self.trailer + "\r\n") + "\r\n"
        else:
            head = [line for line in head if not line.startswith("Content-Length: ")] + [f"Content-Length: {len(body)}"]
        return "\r\n".join([*head, "", body]).encode()


captured = functools.cache(Capture)


def plain(status, body="", location=None):
    """An answer that was never captured, in Jetty's form."""
    if status >= 500 and not body:
        body = f"<html><head><title>Error {status}</title></head><body><h2>HTTP ERROR {status}</h2></body></html>"
    kind = "text/html;charset=iso-8859-1" if body.startswith("<") else "application/json"
    lines = [f"HTTP/1.1 {status} -", f"Content-Type: {kind}", f"Content-Length: {len(body)}"]
    return "\r\n".join([*lines, *([f"Location: {location}"] if location else []), "", body]).encode()


class Process:
    """One process of `kind` at `url`.

    `facts` has what all processes of a stand-in know: `leader` (a URL for each role, or "" if there is no leader), `properties`,
    `historicals` (host:port of each), `cluster` (the processes of each kind) and `users`. Each user has a password and the resources
    that it may read, such as STATE; without users, there is no security. `holders` are the Historicals with segments, and the Brokers
    can't connect to those in `unreachable`. `sql` has the rows of further statements.

    `said` has answers that a test has set, by path. `late` has the seconds by which an answer is delayed, by path.
    """

    def __init__(self, facts, kind, url):
        self.facts, self.kind, self.url, self.said, self.late = facts, kind, url, {}, {}
        self.unanswered = []  # connections with a question that waits for its answer, and these questions

    def answer(self, path, body="", authorization=None):
        """The bytes of the answer; None to send nothing for now."""
        plain_path = path.partition("?")[0]
        denial = self._denial(plain_path, body, authorization)
        if denial:
            return denial
        if (told := self.said.get(path, self.said.get(self._as_told(plain_path, body)))) is not None:
            return plain(**told) if told else None
        return self._about_segments(path, body) or getattr(self, f"_{self.kind}")(plain_path, body) or self._anybody(plain_path) or NOT_FOUND

    def _as_told(self, path, body):
        return "sys.servers" if path == SQL and "sys.servers" in body else path

    def _denial(self, path, body, authorization):
        users = self.facts["users"]
        if not users or path.endswith(UNSECURED):
            return None
        if not authorization:
            return captured("secure37.leader.druid-coordinator-v1-leader.anonymous").answer()
        name, _, password = base64.b64decode(authorization.removeprefix("Basic ")).decode().partition(":")
        expected, resources = users.get(name, (None, ()))
        if password != expected:
            return captured("secure37.leader.druid-coordinator-v1-leader.wrongpass").answer()
        needed = "CONFIG" if path in NEED_CONFIG else "STATE"
        free = (path == SQL and "sys.servers" not in body) or self._redirects(path)  # Druid also redirects users without any right
        if needed in resources or free:
            return None
        return captured("secure37.leader.druid-coordinator-v1-leader.nobody").answer()

    def _anybody(self, path):
        if path == "/status":
            return plain(200, '{"version":"33.0.0","modules":[]}')
        if path == "/status/health":
            return captured("healthy33.router.status-health").answer()
        if path == LOOKUPS and self.kind != "master":
            return captured("healthy33.historical.lookups-none").answer()
        if path == "/status/properties":
            host, port = self.url.partition("//")[2].split(":")
            own = {"druid.host": host, "druid.plaintextPort": port, "druid.service": f"druid/{self.kind}"}
            return captured("healthy33.leader.status-properties").answer(json.dumps({**own, **self.facts["properties"]}))
        return None

    # masters

    def _role_of(self, path):
        """The role that the path belongs to, and the rest of the path."""
        for role, api in (*API.items(), ("coordinator", TASK_RUNNER)):  # Druid redirects all other paths to the Coordinator
            if path.startswith(api + "/"):
                return role, path.removeprefix(api + "/")
        return None, None

    def _redirects(self, path):
        role, question = self._role_of(path)
        return self.kind == "master" and question in LEADERS_OWN.get(role, ()) and self.facts["leader"][role] != self.url

    def _master(self, path, _):
        role, question = self._role_of(path)
        if not role:
            return None
        leader = self.facts["leader"][role]
        if question == "isLeader":
            return captured(f"healthy33.{'leader' if leader == self.url else 'standby'}.coordinator-isLeader").answer()
        if question == "leader":
            return captured("healthy33.leader.coordinator-leader").answer(leader)
        if question not in LEADERS_OWN[role]:
            return None
        if not leader:
            return plain(503)
        if leader != self.url:
            return captured("healthy33.standby.coordinator-loadstatus").answer(Location=leader + path)
        if question in OF_TASK_RUNNER and self.facts["leader"]["overlord"] != self.url:
            return plain(403, "HttpRemoteTaskRunner is NULL.")
        if question in UNSET:
            return plain(*UNSET[question])
        return plain(200, WITHOUT_TASKS[question]) if question in WITHOUT_TASKS else getattr(self, f"_{question}")()

    def _loadstatus(self):
        return captured("healthy33.leader.coordinator-loadstatus").answer()

    def _loadqueue(self):
        return captured("healthy33.leader.coordinator-loadstatus").answer("{}")

    def _rules(self):
        return plain(200, '{"_default":[{"type":"loadForever","tieredReplicants":{"_default_tier":2}}]}')

    def _config(self):
        return captured("healthy33.leader.coordinator-loadstatus").answer('{"pauseCoordination":false}')

    def _workers(self):
        return captured("healthy33.leader.indexer-workers").answer()

    def _supervisor(self):
        return plain(200, "[]")

    def _duties(self):
        """The first group has a period of one second. Each of its runs takes `run_seconds`, and the next one follows at once."""
        capture = captured("healthy33.leader.coordinator-duties")
        duties = json.loads(capture.body)
        takes = self.facts.get("run_seconds", 0)
        now = time.time()
        ended = datetime.fromtimestamp(now - now % takes if takes else now, timezone.utc)
        text = ended.isoformat(timespec="milliseconds").replace("+00:00", "Z")
        duties["dutyGroups"][0].update(period="PT1S", lastRunStart=text, lastRunEnd=text, avgRuntimeMillis=takes * 1000, avgRunGapMillis=0)
        return capture.answer(json.dumps(duties))

    def _servers(self):
        row = {"tier": "_default_tier", "type": "historical", "priority": 0, "currSize": 0, "maxSize": 10**9}
        return captured("healthy33.leader.coordinator-servers_simple").answer(
            json.dumps([{"host": node, **row} for node in self.facts["historicals"]]))

    def _cluster(self):
        def told(kind, service, urls):
            return [{"host": url.partition("//")[2].split(":")[0], "service": f"druid/{service}",
                     "plaintextPort": int(url.rpartition(":")[2])} for url in urls]
        known = self.facts["cluster"]
        return captured("healthy33.leader.coordinator-cluster").answer(json.dumps(
            {**{role: told(role, "coordinator", known["master"]) for role in API}, "historical": [],
             **{kind: told(kind, kind, known[kind]) for kind in ("broker", "router") if known[kind] or kind == "broker"}}))

    # segments

    def _timeline(self):
        return timeline_of(tuple(self.facts.get("holders", ())))

    def _about_segments(self, path, body):
        asks_historicals = self.kind in ("broker", "router") and self.url.partition("//")[2] not in self.facts.get("holders", ())
        if asks_historicals and path.startswith(SOURCES):
            return plain(200, json.dumps(self._timeline().describe(path)))
        if asks_historicals and path.rstrip("/") == QUERY and '"timeBoundary"' in body and self._timeline().sources:
            return plain(200, json.dumps(self._timeline().time_boundary(json.loads(body))))
        if path.rstrip("/") != QUERY or '"timeseries"' not in body:
            return None
        if not asks_historicals:
            return plain(200, json.dumps(self._timeline().at_historical(json.loads(body), self.url.partition("//")[2])))
        status, document = self._timeline().at_broker(json.loads(body), self.facts.get("unreachable", ()))
        return plain(status, json.dumps(document))

    def _historical(self, path, _):
        return plain(200) if path == "/druid/historical/v1/readiness" else None

    # Brokers and Routers

    def _broker(self, path, body):
        if path == "/druid/broker/v1/readiness":
            return captured("healthy33.broker1.readiness").answer()
        if path != SQL:
            return None
        for statement, rows in self.facts.get("sql", {}).items():
            if statement in body:
                return captured("healthy33.broker1.sql-select1").answer(json.dumps(rows))
        if "INFORMATION_SCHEMA.TABLES" in body:
            return captured("healthy33.broker1.sql-select1").answer(json.dumps([{"TABLE_NAME": name} for name in self._timeline().sources]))
        if "sys.servers" not in body:
            return captured("healthy33.broker1.sql-select1").answer()
        rows = [{"server": node, "server_type": "historical"} for node in self.facts["historicals"]]
        return captured("healthy33.broker1.sql-sys-servers").answer(json.dumps(rows))

    def _router(self, path, _):
        role, question = self._role_of(path)
        if question != "isLeader":
            return None
        if not self.facts["leader"][role]:
            return plain(503, json.dumps({"error": f"Unable to determine destination[{path}]; is your coordinator/overlord running?"}))
        return captured("healthy33.router.druid-coordinator-v1-isLeader").answer()
