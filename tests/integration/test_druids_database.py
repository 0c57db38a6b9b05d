"""Druid names the address of its database itself, in `druid.metadata.storage.connector.connectURI`. druidwatch must judge the server that
Druid's driver takes."""
import unittest

from lab import druid_hosts
from lab.agent import Agent, password_file
from lab.mariadb import MariaReplication, installed
from lab.place import Lab, in_parallel
from lab.postgresql import DRUID_PASSWORD
from lab.replication import Replication
from lab.standin_druid import StandInDruid
from stage import wait, yaml

ELSEWHERE = f"master.{druid_hosts.DOMAIN}"  # a name that does not say that the master runs on this host
KNOWN = 15  # seconds until the masters have told the address, and it was asked


class DruidsDatabase(unittest.TestCase):
    def setUp(self):
        if not druid_hosts.possible():
            self.skipTest("this machine lets nobody make a mount namespace")
        self.lab = Lab(in_memory=True)
        self.addCleanup(self.lab.remove)

    def watch(self, store, uris, properties=()):
        """An agent that watches a cluster for each URI. Each has one master, which tells the URI, and all have the same `store`."""
        druids = {name: StandInDruid(self.lab, name, properties={"druid.metadata.storage.type": store.kind,
                                                                 "druid.metadata.storage.connector.connectURI": uri,
                                                                 **dict(properties).get(name, {})})
                  for name, uri in uris.items()}
        in_parallel([druid.start().await_ready for druid in druids.values()])
        section = {"kind": store.kind, "password_file": str(password_file(self.lab.root)),
                   "nodes": [f"host=127.0.0.1 port={node.port} {store.words}" for node in store.nodes]}
        masters = {name: druid.masters[0] for name, druid in druids.items()}
        if "elsewhere" in masters:
            masters["elsewhere"] = masters["elsewhere"].replace("127.0.0.1", ELSEWHERE)
        clusters = [{"name": name, "metadata_store": section, "druid": {"coordinators": [url]}} for name, url in masters.items()]
        hosts = druid_hosts.HostsFile(self.lab.root / "hosts", ["127.0.0.1 localhost", f"127.0.0.1 {ELSEWHERE}"])
        return Agent(self.lab, yaml.dump({"clusters": clusters}), viewpoint=hosts).start().await_ready()

    def check(self, store, expected):
        """`expected` has the URI and the states of EndpointNotPrimary for each cluster."""
        agent = self.watch(store, {name: uri for name, (uri, _) in expected.items()})

        def verdicts():
            return {cluster["name"]: {verdict["state"] for verdict in cluster["invariants"] if verdict["name"] == "EndpointNotPrimary"}
                    for cluster in agent.clusters()}
        try:
            wait.until(lambda: verdicts() == {name: states for name, (_, states) in expected.items()}, KNOWN, "every address is judged")
        except wait.NotInTime as late:
            self.fail(f"{late}: {verdicts()}")

    def check_other_user(self, store, user):
        """Only one of two masters tells that Druid logs in as `user`, who has a session on the standby."""
        store.nodes[1].session("app", user=user).start()
        agent = self.watch(store, {"told": "", "untold": ""}, {"told": {"druid.metadata.storage.connector.user": user}})

        def verdicts():
            return {cluster["name"]: verdict["state"] for cluster in agent.clusters() for verdict in cluster["invariants"]
                    if verdict["name"] == "DruidOnStandby" and verdict["node"] == store.nodes[1].address}
        wait.until(lambda: verdicts() == {"told": "violated", "untold": "unknown"}, KNOWN, "the sessions on the standby are found")

    def test_the_masters_tell_the_user_of_postgresql(self):
        store = Replication(self.lab).start().await_streaming()
        store.first.query(f"CREATE ROLE druid_app LOGIN PASSWORD '{DRUID_PASSWORD}'")
        wait.for_server(lambda: store.nodes[1].query("SELECT 1 FROM pg_roles WHERE rolname = 'druid_app'"), "the standby has the user")
        self.check_other_user(store, "druid_app")

    @unittest.skipUnless(installed(), "MariaDB is not installed")
    def test_the_masters_tell_the_user_of_mariadb(self):
        self.check_other_user(MariaReplication(self.lab).start().await_streaming(), "root")

    def test_the_host_is_judged_that_the_driver_of_postgresql_takes(self):
        store = Replication(self.lab).start().await_streaming()
        primary, standby = (node.address for node in store.nodes)
        # localhost means the master's host. The agent can ask it only if the master runs here.
        local = f"jdbc:postgresql://localhost:{store.nodes[1].port}/druid"
        self.check(store, {
            "primary-of-several": (f"jdbc:postgresql://{standby},{primary}/druid?targetServerType=primary", {"holds"}),
            "preferred-of-several": (f"jdbc:postgresql://{standby},{primary}/druid?targetServerType=preferPrimary", {"holds"}),
            "first-of-several": (f"jdbc:postgresql://{standby},{primary}/druid", {"violated"}),
            "here": (local, {"violated"}),
            "elsewhere": (local, set()),
        })

    @unittest.skipUnless(installed(), "MariaDB is not installed")
    def test_the_host_is_judged_that_the_driver_of_mysql_takes(self):
        store = MariaReplication(self.lab).start().await_streaming()
        primary, replica = (node.address for node in store.nodes)
        nobody = f"127.0.0.1:{self.lab.port('nobody')}"
        self.check(store, {
            "source-first": (f"jdbc:mysql:replication://{primary},{replica}/druid", {"holds"}),
            "replica-first": (f"jdbc:mysql:replication://{replica},{primary}/druid", {"violated"}),
            "reads-on-the-second": (f"jdbc:mysql://{nobody},{primary}/druid", {"violated"}),
        })


if __name__ == "__main__":
    unittest.main()
