"""Runs the read-only commands of the critical runbooks, as the agent fills them in, against a real cluster."""
import os
import re
import subprocess
import textwrap
import unittest
from collections.abc import Iterator
from pathlib import Path

from lab import ask
from lab.agent import DRUIDWATCH_PASSWORD, REPOSITORY
from lab.artifacts import Unavailable
from lab.cluster import DruidCluster
from lab.faults import FAULTS
from lab.postgresql import DRUID_PASSWORD
from stage import wait

WITHIN = 90  # seconds; other tests check how soon each alert comes
STREAM = "clicks"
READ_ONLY = re.compile(r"^ *```sh\n(.*?)^ *```", re.MULTILINE | re.DOTALL)
# The lab has no ssh, Kubernetes, MySQL, failover manager or TLS. Other commands need a value that only a person knows.
NOT_FOR_THE_LAB = re.compile(r"THE_|…|^(ssh|kubectl|mysql\w*|patronictl|repmgr|etcdctl|consul|amtool|openssl|jsta\w+|ip) |socat|/etc/")

# What a command prints in a healthy cluster. The first row whose text is in the command counts.
HEALTHY = {
    "printf srvr": r"Mode: (leader|follower)",
    "printf conf": r"serverId=\d",
    "nc -vz": r"succeeded",
    "ls /druid/internal-discovery/": r"^\[\S+:\d+",
    "ls /druid/": r"^\[_c_\S+-latch-\d+, _c_",
    " ls /": r"^\[druid, zookeeper\]",
    "zkCli.sh": r"^version=",
    "pg_walfile_name": r"^f\|0{7}1|recovery is in progress",
    "current_setting": r"^(f\|off|t\|on)",
    "pg_is_in_recovery": r"^[ft]$",
    "pg_last_wal_replay_lsn": r"^\w+/\w+\|\w+/\w+$",
    "pg_last_wal_receive_lsn": r"\A$|^\w+/\w+$",
    "show transaction_read_only": r"^off$",
    "pg_blocking_pids": r"pid +\| +usename",
    "application_name, count": r"client_addr +\| 127",
    "client_addr, count": r"^== ",
    "pg_replication_slots": r"wal_status +\| reserved",
    "system_identifier": r"^\d{19}\|127",
    "pg_stat_replication": r"\| streaming",
    "created_date": r"^\d{4}-\d\d-\d\dT",
    r"\dt": r"druid_segments +\| table",
    "/isLeader": r'\{"leader":(true|false)\}',
    "/leader": r"http://\S+:\d+",
    "/readiness": r"^200$|^HTTP/1.1 200",
    "/status/health": r"true",
    "/status/properties": r"druid\.zk\.service\.host",
    "/loadstatus": r"\} 200",
    "/loadqueue": r"\A\{",
    "/workers": r'\A\[\{"worker"',
    "/v1/clusters": r"^lab$",
    "/v1/cluster": r'"coordinator":\[',
    "/v1/config": r'"pauseCoordination":false',
    "| diff good-spec.json": rf'^> +"dataSource": "{STREAM}"',  # the supervisor has had only one spec
    f"/supervisor/{STREAM}/history": r"^\d{4}-\d\d-\d\dT",
    f"/supervisor/{STREAM}": r'^"\S+:\d+"$',
    "/tasks?state=": r"\A\[",
    "/tasks?": rf'"id": "index_kafka_{STREAM}_',
    "SELECT 1": r'\[\{"EXPR\$0":1\}\]',
    "timeBoundary": r'"maxTime"',
    "getent hosts": r"127\.0\.0\.1",
    "ok-to-stop": r"\AYes",
    "druidwatch status": r"lab is healthy",
    "/-/healthy": r"(?i)healthy|ok",
    "/config": r"clusters:",
}


def critical_runbooks() -> list[str]:
    return re.findall(r"\]\((\S+)\.md\) \|[^|]+\| critical", (REPOSITORY / "alerts/runbooks/README.md").read_text())


def commands_of(runbook: str) -> Iterator[str]:
    for block in READ_ONLY.findall(runbook):
        if not NOT_FOR_THE_LAB.search(commands := textwrap.dedent(block)):
            yield commands


class PastedRunbooks(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = cluster = DruidCluster(data=True, topics=[STREAM])
        self.addCleanup(cluster.down)
        try:
            cluster.start().await_ready()
        except Unavailable as reason:
            self.skipTest(f"real Druid can't be had: {reason}")
        cluster.ingestion.read(STREAM)
        cluster.data.load()
        cluster.ingestion.await_rows(STREAM)
        self.agent = cluster.agent(cluster.druidwatch_config(cluster={"druid": {"data_sources": [STREAM]}})).start().await_ready()
        wait.until(lambda: self.agent.clusters()[0]["stands"], 2 * WITHIN, "the cluster is healthy")

    def shell(self, commands: str) -> str:
        self.assertRegex(commands, r"127\.0\.0\.1|localhost")
        variables = {"PATH": f"{Path(self.agent.binary).parent}:/usr/share/zookeeper/bin:{os.environ['PATH']}",
                     "PGPASSWORD": DRUID_PASSWORD if "-U druid " in commands else DRUIDWATCH_PASSWORD}
        return subprocess.run(["bash", "-c", commands], env=variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, cwd=self.cluster.root, text=True, timeout=WITHIN, check=False).stdout

    def runbook(self, name: str) -> str:
        return subprocess.check_output([self.agent.binary, "runbook", name, f"--url={self.agent.url}"], text=True)

    def check_healthy_output(self) -> None:
        blocks = {commands for name in critical_runbooks() for commands in commands_of(self.runbook(name))}
        used = set()
        for commands in sorted(blocks):
            with self.subTest(commands):
                row = next(text for text in HEALTHY if text in commands)
                used.add(row)
                output = self.shell(commands)
                self.assertGreaterEqual(len(re.findall(HEALTHY[row], output, re.MULTILINE)), commands.count(row), output)
                self.assertNotRegex(output, r"psql: error|ERROR: +(?!recovery| )")
        self.assertEqual(used, set(HEALTHY))
        print(f"{len(blocks)} blocks of commands have run")

    def check_repair(self, fault: str, repair: str, first_output: str) -> None:
        name, tier = FAULTS[fault].alert, FAULTS[fault].tiers[0]
        ports = self.cluster.targets()
        victims = sorted(f"127.0.0.1:{ports[server]}" for server in FAULTS[fault](self.cluster))
        self.agent.await_alert(name, WITHIN, tier=tier)
        (alert,) = self.agent.alerts(alert=name, tier=tier, state="firing")
        runbook = self.runbook(name)
        beginning, steps = runbook.split("## Diagnosis and repair")
        self.assertIn(f"Nodes:   {' and '.join(victims)}\n", beginning)
        self.assertIn(f"**{alert['first_step']}**", beginning)
        self.assertIn(f"ssh 127.0.0.1 systemctl {repair}", beginning)
        self.assertIn(f"ssh 127.0.0.1 systemctl {repair}", ask.get(self.agent.url + alert["runbook_url"]).text)
        self.assertRegex(self.shell(next(commands_of(steps))), first_output)
        self.assertIn("is down already", self.shell(f"druidwatch ok-to-stop --url={self.agent.url} --wait=5s {victims[0]}"))

    def test_commands_can_be_pasted(self) -> None:
        self.check_healthy_output()
        for fault, repair, output in (("brokers-frozen", "restart druid-broker", r"000\n.*\n000"),
                                      ("primary", "start postgresql", r"(?s)Connection refused.*t\|on"),
                                      ("quorum", "start zookeeper", r"not currently serving|Mode: leader")):
            with self.subTest(fault):
                self.check_repair(fault, repair, output)


if __name__ == "__main__":
    unittest.main()
