"""Commands that get an address instead of a file. ZooKeeper is real, and Druid's processes are stand-ins."""
import json
import re
import subprocess
import unittest

from lab import wait
from lab.agent import default_binary, password_file
from lab.standin_druid import LEFT, StandInDruid
from lab.tls import Authority
from lab.zookeeper import Ensemble
from stage import Lab

PASSWORD = "hunter2"


class FirstLook(unittest.TestCase):
    def setUp(self):
        self.lab = self.enterContext(Lab())

    def druid(self, properties, **more):
        return StandInDruid(self.lab, masters=2, brokers=2, routers=1, properties=properties, **more).start().await_ready().open_routers()

    def says(self, status, *arguments):
        done = subprocess.run([default_binary().resolve(), *arguments], cwd=self.lab.root, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, status, done)
        self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        return done.stdout

    def test_each_kind_of_address_gives_a_verdict_also_in_an_outage(self):
        ensemble = Ensemble(self.lab, 3)
        ensemble.start()
        ensemble.await_ready()
        closed = f"127.0.0.1:{self.lab.port('database')}"
        properties = {"druid.zk.service.host": ensemble.connect_string, "druid.metadata.storage.type": "postgresql",
                      "druid.metadata.storage.connector.connectURI": f"jdbc:postgresql://{closed}/druid?password={PASSWORD}"}
        druid = self.druid(properties)
        druid.announce(ensemble.await_leader())
        (self.lab.folder("conf") / "common.runtime.properties").write_text("".join(f"{k} : {v}\r\n" for k, v in properties.items()))
        router = druid.routers[0]
        for address in (router, druid.brokers[0], ensemble.members[0].address, "conf"):
            self.assertRegex(self.says(0, "check", address), "^DRUID OK - druid is healthy.*1 ZooKeeper member")
        for address in ("conf", router.removeprefix("http://")):
            self.assertRegex(self.says(0, "discover", address), rf"(?s)\n    zookeeper:.*\n# +kind: postgresql.*{closed}.*refused")

        druid.lead("")
        for member in ensemble.members[:2]:
            member.kill()
        for address in (router, "conf"):
            self.assertIn("quorum", self.says(2, "check", address))
        druid.kill()
        self.assertRegex(self.says(3, "check", router), "^DRUID UNKNOWN - .*refused")

    def test_an_address_that_is_only_a_default_is_no_outage(self):
        (self.lab.folder("conf") / "common.runtime.properties").write_text("druid.zk.service.host=localhost\n")
        for arguments in (["check", "conf"], ["audit", "conf"], ["check"], ["audit"]):
            alone = ["unshare", "--net", "--map-root-user", "sh", "-c", 'ip link set lo up; exec "$@"', "sh", default_binary().resolve()]
            done = subprocess.run([*alone, *arguments], cwd=self.lab.root, capture_output=True, text=True, timeout=60)
            self.assertEqual(done.returncode, 3, done)
            self.assertIn("the URL of a Router", done.stdout + done.stderr)

    def test_audit_and_run_take_an_address(self):
        druid = self.druid({"druid.discovery.type": "k8s"})
        self.assertIn("The metadata store is Derby", self.says(1, "audit", druid.routers[0]))
        listen = f"127.0.0.1:{self.lab.port('agent')}"
        with subprocess.Popen([default_binary().resolve(), "run", druid.routers[0], f"--web.listen-address={listen}"]) as agent:
            try:
                status = [default_binary(), "status", f"--url=http://{listen}"]
                wait.until(lambda: b"druid is healthy" in subprocess.run(status, capture_output=True).stdout, 30, "the verdict")
            finally:
                agent.terminate()

    def test_a_cluster_can_say_that_it_has_no_spares(self):
        druid = StandInDruid(self.lab, brokers=1, properties={"druid.discovery.type": "k8s"}).start().await_ready()
        found, file = self.says(0, "discover", druid.leader), self.lab.root / "found.yml"
        file.write_text(found)
        self.assertIn("no standby", self.says(1, "check", "--config.file=found.yml"))
        uncommented, count = re.subn(r"(?m)^#( +has_spares: false)", r"\1", found)
        self.assertEqual(count, 1, found)
        file.write_text(uncommented)
        self.assertRegex(self.says(0, "check", "--config.file=found.yml"), "^DRUID OK")
        druid.close(druid.brokers[0])
        self.assertRegex(self.says(2, "check", "--config.file=found.yml"), "^DRUID CRITICAL")

    def test_a_router_is_no_master_although_it_says_that_it_leads(self):
        druid = self.druid({"druid.discovery.type": "k8s"})
        druid.relent()
        printed = self.says(0, "discover", druid.routers[0])
        self.assertIn("discovery: router", printed)
        self.assertNotIn("coordinators:", printed)
        self.assertNotIn("has_spares", printed)

    def test_discover_lets_its_open_queries_end(self):
        """A Broker logs a stack trace if a client leaves during a query. Here the suggested query ends before the Router's `SELECT 1`."""
        druid = self.druid({"druid.discovery.type": "k8s"})
        segments = {"minTime": "2024-01-01T00:00:00.000Z", "maxTime": "2024-02-01T00:00:00.000Z", "size": 10**8, "count": 30}
        druid.say(druid.leader, "/druid/coordinator/v1/loadstatus", body='{"clicks": 100.0}')
        druid.say(druid.leader, "/druid/coordinator/v1/datasources?simple",
                  body=json.dumps([{"name": "clicks", "properties": {"segments": segments}}]))
        router = druid.routers[0]
        druid.slow_down(router, "/druid/v2/sql", 0.3)
        self.assertIn("clicks-groups", self.says(0, "discover", router))
        self.assertNotIn(LEFT, druid.asked(router))

    def test_a_standby_leads_to_its_leader(self):
        druid = self.druid({"druid.discovery.type": "k8s"})
        self.assertIn(druid.brokers[1], self.says(0, "discover", druid.masters[1]))

    def test_the_login_and_the_ca_come_from_a_file_and_go_into_the_printed_one(self):
        authority = Authority(self.lab)
        druid = self.druid({"druid.discovery.type": "k8s"}, tls=authority.sign("druid"))
        druid.know(users={"monitor": (PASSWORD, ["STATE", "CONFIG"])})
        router = f"https://127.0.0.1:{druid.tls_ports[druid.routers[0]]}"
        for address, key in ((router, "ca_file"), (druid.routers[0], "basic_auth")):
            self.assertRegex(self.says(3, "check", address), f"--http.config.file.*{key}")
        password_file(self.lab.folder("login"), PASSWORD, "password")
        (self.lab.root / "login/http.yml").write_text(
            f"basic_auth: {{username: monitor, password_file: password}}\ntls_config: {{ca_file: {authority.pem}}}")
        self.says(0, "check", router, "--http.config.file=login/http.yml")
        (self.lab.root / "found.yml").write_text(self.says(0, "discover", router, "--http.config.file=login/http.yml"))
        self.says(0, "check", "--config.file=found.yml")

    def test_a_shared_certificate_needs_its_name(self):
        authority = Authority(self.lab)
        druid = self.druid({"druid.discovery.type": "k8s"}, tls=authority.sign("druid", addresses="DNS:shared"))
        arguments = f"https://127.0.0.1:{druid.tls_ports[druid.routers[0]]}", "--http.config.file=http.yml"
        (self.lab.root / "http.yml").write_text(f"tls: {{ca_file: {authority.pem}}}")
        self.assertRegex(told := self.says(3, "check", *arguments), "but for shared.*server_name")
        self.assertNotIn("ca_file", told)
        (self.lab.root / "http.yml").write_text(f"tls: {{ca_file: {authority.pem}, server_name: shared}}")
        (self.lab.root / "found.yml").write_text(self.says(0, "discover", *arguments))
        self.says(0, "check", "--config.file=found.yml")


if __name__ == "__main__":
    unittest.main()
