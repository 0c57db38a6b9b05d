"""The agent's own troubles must not silence it, and must not make it blame others. Druid's processes are stand-ins."""
import base64
import contextlib
import gzip
import os
import re
import resource
import signal
import socket
import subprocess
import unittest

from lab import ask
from lab.agent import password_file
from lab.alertmanager import Alertmanager
from lab.mariadb import MariaDB
from lab.place import in_parallel
from lab.replication import Replication
from lab.standin_druid import StandInDruid
from lab.tls import Authority
from lab.zookeeper import Ensemble
from stage import Agent, Lab, alerting, wait, yaml

SOON = 30  # seconds
# The system calls that can't wait. Those that read or write can't if their descriptor is a socket or an eventfd.
NEVER_WAIT = re.compile(r"(read|write|recv\w+|send\w+|connect|accept4?|close|dup|ioctl|fcntl)\(\d+<(socket|anon_inode):|poll\(.*, 0\)|"
                        r"(epoll_\w+|timerfd_settime|eventfd2|socket(pair)?|bind|listen|shutdown|[gs]etsockopt|get(sock|peer)name|"
                        r"mmap|munmap|mprotect|madvise|brk|clone3?|futex|sched_\w+|rt_sig\w+|get(pid|tid|e?uid|e?gid|random)|clock_gettime)\(|"
                        r"prlimit64\(|(openat|read|close)\(.*/dev/urandom|---|\+\+\+")


def zookeeper(ensemble):
    return {"ensemble": [member.address for member in ensemble.members]}


def fired(agent):
    return {alert["alert"].removeprefix("DruidHa") for alert in agent.alerts() if alert["state"] != "pending"} - {"Watchdog"}


class OwnTroubles(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.lab = self.enterContext(Lab())

    def watch(self, cluster, sections=(), **options):
        return Agent(self.lab, yaml.dump({"clusters": [{"name": "lab", **cluster}], **dict(sections)}), **options)

    def test_the_loop_makes_no_call_that_can_wait(self):
        """The databases' CA is only in SSL_CERT_DIR."""
        authority = Authority(self.lab)
        server = authority.sign("server")
        subprocess.run(["openssl", "rehash", authority.folder], check=True, capture_output=True)
        server.key.chmod(0o644)
        ensemble, store = Ensemble(self.lab, 1), Replication(self.lab, 0)
        maria = MariaDB(self.lab, "maria", {"ssl_cert": server.pem, "ssl_key": server.key})
        druid, alertmanager = StandInDruid(self.lab, brokers=1, tls=server), Alertmanager(self.lab)
        in_parallel([store.start, maria.initialize,
                     *(lambda one=one: one.start().await_ready() for one in (ensemble, druid, alertmanager))])
        login = {"password_file": str(password_file(self.lab.root))}
        trace = self.lab.root / "trace"
        agent = Agent(self.lab, yaml.dump({
            "clusters": [{"name": "a", "zookeeper": zookeeper(ensemble),
                          "metadata_store": {"kind": "postgresql", "nodes": [f"host=localhost port={store.first.port} dbname=druid"]},
                          "druid": {"coordinators": [f"http://{socket.gethostname()}:{self.lab.port('closed')}"],
                                    "brokers": [f"https://localhost:{druid.tls_ports[druid.brokers[0]]}"]}},
                         {"name": "b", "metadata_store": {"kind": "mysql", **login, "nodes": [
                             f"host=127.0.0.1 port={maria.port} user=druidwatch sslmode=verify-full sslrootcert=system"]}}],
            "alerting": {"alertmanagers": [alertmanager.url]}, "storage": {"path": str(self.lab.folder("storage"))}}),
            ["--log.level=debug"], wrapper=["strace", "-y", "-o", str(trace)], variables={"SSL_CERT_DIR": str(authority.folder)})
        agent.start().await_ready(SOON)
        up = {tier["tier"] for cluster in agent.clusters() for tier in cluster["tiers"] for node in tier["nodes"] if node["last_answer_at"]}
        self.assertLessEqual({"zookeeper", "metadata", "broker"}, up)
        agent.reload(agent.configuration + "global: {poll_timeout: 3s}\n")
        druid.kill()
        alertmanager.await_alert(SOON, tier="broker")
        calls = trace.read_text().partition("SIG_UNBLOCK, [HUP]")[2].splitlines()[1:-1]  # from the first turn of the loop
        self.assertGreater(len(calls), 500)
        self.assertEqual([call for call in calls if not NEVER_WAIT.match(call)], [])

    def test_alerts_arrive_with_few_descriptors_many_visitors_and_a_full_log(self):
        masters = StandInDruid(self.lab, "masters", masters=2).start().await_ready()
        brokers = StandInDruid(self.lab, "brokers", masters=0, brokers=40, leader=masters.leader).start().await_ready()
        os.mkfifo(pipe := self.lab.root / "log")
        self.addCleanup(os.close, unread := os.open(pipe, os.O_RDWR | os.O_NONBLOCK))
        os.write(unread, bytes(1 << 20))
        alertmanager = Alertmanager(self.lab)
        agent = self.watch({"druid": {"coordinators": masters.masters, "brokers": brokers.brokers}},
                           {"alerting": {"alertmanagers": [alertmanager.url]}},
                           wrapper=["sh", "-c", f'exec prlimit --nofile=88:88 "$@" 2>{pipe}', "-"]).start().await_ready(SOON)
        masters.kill()
        agent.await_alert("DruidHaNoneServing", SOON)
        for _ in range(100):
            self.enterContext(socket.create_connection(("127.0.0.1", agent.port)))
        alertmanager.start().await_ready().await_alert(SOON, alertname="DruidHaNoneServing")
        self.assertEqual(agent.alerts(tier="broker", state="firing"), [])

    def test_own_limits_blame_nobody_and_hide_no_later_outage(self):
        usual, narrow = Ensemble(self.lab, 1, "a"), Ensemble(self.lab, 1, "b", settings={"maxClientCnxns": 1})
        in_parallel([lambda one=one: one.start().await_ready() for one in (usual, narrow)])
        receiver = Alertmanager(self.lab).start().await_ready()
        sections = {"alerting": {**alerting({"Unreachable": "3s", "SessionUnusable": "3s"}), "alertmanagers": [receiver.url]}}
        agents = [self.watch({"zookeeper": zookeeper(one)}, sections, name=name).start() for name, one in (("x", usual), ("y", narrow))]
        wait.until(lambda: len(receiver.alerts(alertname="DruidHaWatchdog")) == 2, SOON, "both have a connection to Alertmanager")
        limits = resource.prlimit(agents[0].process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(agents[0].process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
        wait.until(lambda: len(receiver.alerts(alertname="DruidHaResourcesExhausted")) == 2, SOON, "both tell of themselves")
        resource.prlimit(agents[0].process.pid, resource.RLIMIT_NOFILE, limits)
        for agent, ensemble, cause in zip(agents, (usual, narrow), ("Too many open files", "maxClientCnxns"), strict=True):
            self.assertEqual(fired(agent), {"ResourcesExhausted"})
            self.assertIn(cause, agent.alerts(alert="DruidHaResourcesExhausted")[0]["description"])
            ensemble.members[0].kill()
        for agent in agents:
            agent.await_alert("DruidHaQuorumLost", SOON)

    def test_it_does_not_start_with_fewer_descriptors_than_its_nodes_need(self):
        brokers = [f"http://127.0.0.{number}:{self.lab.port('closed')}" for number in range(1, 61)]
        agent = self.watch({"druid": {"brokers": brokers}}, wrapper=["prlimit", "--nofile=100:100"]).start()
        wait.until(lambda: not agent.running, SOON, "it ends")
        self.assertRegex(agent.log_tail(), "too few file descriptors.* needed=344 limit=100")
        (file := self.lab.root / "checked.yml").write_text(agent.configuration)
        for limit, ending in ((100, "from 100 to 344, or the agent will not start"), (200, "from 200 to 344"), (344, "alertmanagers")):
            command = ["prlimit", f"--nofile={limit}", agent.binary, "--config.check", f"--config.file={file}"]
            self.assertRegex(subprocess.check_output(command, text=True), ending + "$")

    def test_a_hangup_during_the_start_is_a_reload(self):
        agent = self.watch({"druid": {"brokers": [f"http://127.0.0.1:{self.lab.port('closed')}"]}}).start()
        while agent.running:
            with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", agent.port)):
                break
        agent.process.signal(signal.SIGHUP)
        wait.until(lambda: "read again" in agent.log_tail(), SOON, "it reloads")

    def test_secrets_names_and_escapes_of_servers_stay_in(self):
        secrets = ["secret-of-druid", base64.b64encode(b"monitor:secret-of-druid").decode(), "secret-tail"]
        druid = StandInDruid(self.lab, masters=2, brokers=1, properties={
            "druid.zk.service.host": "127.0.0.1:9/hera\x1b[2J\u202e",
            "druid.metadata.storage.connector.connectURI": "jdbc:postgresql://127.0.0.1:9/acme\x1b[2J\nforged?password=a;b=secret-tail"})
        druid.start().await_ready().say(druid.brokers[0], "/druid/broker/v1/readiness", 500, f"ldap.acme.org denies {secrets[:2]}")
        login = {"username": "monitor", "password_file": str(password_file(self.lab.root, secrets[0]))}
        agent = self.watch({"druid": {"coordinators": druid.masters, "brokers": druid.brokers, "basic_auth": login}},
                           {"storage": {"path": str(self.lab.folder("storage"))}}, flags=["--log.level=debug"]).start().await_ready()

        def run(*words):
            return subprocess.run([agent.binary, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout

        def recorded(*flags):
            run("record", f"--url={agent.url}", f"--out={self.lab.root / 'saved'}", *flags)
            return gzip.decompress((self.lab.root / "saved").read_bytes()).decode()

        shown = [run(command, f"--config.file={agent.config_file}") for command in ("audit", "check")]
        wait.until(lambda: "denies" in recorded(), SOON, "the answers are recorded")
        shown += [run("status", f"--url={agent.url}"), run("discover", druid.masters[0]), run("replay", agent.url), agent.log.read_text()]
        for text in shown:
            self.assertNotRegex(text, "\x1b|\u202e|\nforged")
        for text in [*shown, recorded(), ask.get(agent.url + "/api/v1/clusters").text]:
            self.assertNotRegex(text, "|".join(secrets))
        self.assertNotRegex(recorded("--anonymous"), "hera|acme")


if __name__ == "__main__":
    unittest.main()
