"""Runs metadata stores without Druid. Each test of a class has its own store, and all tests run at the same time. So a class takes only
as long as its slowest test."""
import concurrent.futures
import functools
import re
import threading
import time
import unittest

from measured import Metrics
from stage import TIMEOUT, Agent, Journal, Lab, Unavailable, Watched, alerting, troubles, wait, yaml
from lab.agent import password_file
from lab.place import in_parallel

POLL = 2  # seconds between two questions to a healthy database node
ENDPOINT_POLL = 5  # seconds between two questions at the address that Druid connects to
LONGEST_HOLD = 15  # seconds; the longest hold of an alert that a fault of a standby can raise, apart from those in HOLDS

# Shorter holds for alerts whose own hold is half a minute or more.
HOLDS = {"ReplicationLag": "3s", "ReplicationLagSevere": "3s", "DruidOnStandby": "5s", "RetainedWalGrowing": "5s", "TargetUnknown": "5s"}


def on(name, make, **section):
    """Gives the test its own store. `make` makes the store; its arguments are the lab and a prefix for the names of its servers. The
    agent watches it as the cluster `name`. `section` has more keys for its configuration. A value can be a function of the store."""
    def keep(test):
        test.store = (name, make, section)
        return test
    return keep


class Glance:
    """The agent's alerts. All tests together ask for them at most ten times a second."""

    def __init__(self, agent):
        self.agent, self.taken, self.known, self.lock = agent, 0, [], threading.Lock()

    def alerts(self):
        with self.lock:
            if time.monotonic() > self.taken + 0.1:
                self.known = self.agent.alerts()
                self.taken = time.monotonic()
            return self.known


class OneCluster:
    """Shows one cluster of the agent, as if the agent watched only that."""

    def __init__(self, glance, name):
        self.glance, self.name = glance, name

    def alerts(self, **fields):
        wanted = {"druid_cluster": self.name, **fields}
        return [alert for alert in self.glance.alerts() if all(alert.get(field) == value for field, value in wanted.items())]


class StoreStage(Watched):
    """The base of test classes with stores. Each test says with `on` which store it gets."""

    store = None  # the store of this test; it may have its own `standing`

    def __init_subclass__(cls):
        cls.bodies = {name: test for name, test in vars(cls).items() if hasattr(test, "store")}
        for name, test in cls.bodies.items():
            setattr(cls, name, cls._awaiting(name, test))

    @staticmethod
    def _awaiting(name, test):
        """Returns a test that only waits for the end of the real one, which began together with all the others."""
        @functools.wraps(test)
        def turn(self):
            self.running[name].result()
        return turn

    @classmethod
    def setUpClass(cls):
        cls.lab = Lab(in_memory=True)
        cls.addClassCleanup(cls.lab.__exit__)
        began = time.monotonic()
        try:
            stores = {name: body.store[1](cls.lab, f"{body.store[0]}-") for name, body in cls.bodies.items()}
            in_parallel([store.start for store in stores.values()])
            in_parallel([store.await_streaming for store in stores.values()])
        except Unavailable as reason:
            raise unittest.SkipTest(str(reason))
        for name, store in stores.items():
            cls.prepare(name, store)
        cls.whole = Agent(cls.lab, cls.configuration(stores)).start().await_ready()
        cls.await_answers(stores.values())
        print(f"{len(stores)} stores stand after {time.monotonic() - began:.1f} s", flush=True)
        glance = Glance(cls.whole)
        pool = concurrent.futures.ThreadPoolExecutor(len(stores))
        cls.addClassCleanup(pool.shutdown)
        cls.running = {name: pool.submit(cls._run_body, name, store, OneCluster(glance, cls.bodies[name].store[0]))
                       for name, store in stores.items()}

    @classmethod
    def prepare(cls, name, store):
        """Changes the store of a test before the agent starts. Subclasses override it."""

    @classmethod
    def _run_body(cls, name, store, agent):
        test = cls(name)
        test.store, test.agent = store, agent
        test.standing = frozenset(getattr(store, "standing", ()))
        test.await_known()
        test.await_calm()
        cls.bodies[name](test)

    def setUp(self):
        """Does nothing: each test has waited for its own store."""

    def await_known(self):
        """Does nothing. A subclass waits here if its tests need more than a first answer of each node."""

    @classmethod
    def await_answers(cls, stores):
        """Waits until each node has answered. The agent can't say that a node is gone if it never saw it.

        One request covers all stores. If each test asked for itself, the requests would queue at an agent that is built with
        sanitizers, and a request for the alerts could time out."""
        def strangers():
            known = {row["node"] for cluster in cls.whole.clusters() for tier in cluster["tiers"] if tier["tier"] == "metadata"
                     for row in tier["nodes"] if row["state"] != "unknown"}
            return [node.name for store in stores for node in store.nodes if node.address not in known]
        try:
            wait.until(lambda: not strangers(), POLL + TIMEOUT, "every node has answered", poll=0.2)
        except wait.NotInTime as late:
            raise AssertionError(f"{late}: {strangers()}") from None

    @classmethod
    def configuration(cls, stores):
        return yaml.dump({
            "clusters": [{"name": cls.bodies[name].store[0], "metadata_store": cls.section(name, store)} for name, store in stores.items()],
            "alerting": alerting(HOLDS),
        })

    @classmethod
    def section(cls, name, store):
        more = {key: value(store) if callable(value) else value for key, value in cls.bodies[name].store[2].items()}
        return {**cls.watched_as(store), **more}

    @classmethod
    def watched_as(cls, store):
        """The section `metadata_store` of this cluster in the agent's configuration."""
        return {"kind": store.kind, "password_file": str(password_file(cls.lab.root)), "druid_user": "druid",
                "nodes": [f"host=127.0.0.1 port={node.port} {store.words}" for node in store.nodes]}

    # for the tests

    def provoke(self, what, breaking, must, within=LONGEST_HOLD, may=(), healing=None, poll=POLL):
        """Breaks the store and checks the alerts, as `see_through` does. `within` is the longest hold; the poll interval and the
        timeout are added to it."""
        def broken():
            breaking()
            return [self.agent.name]
        self.see_through(what, broken, healing or self.store.repair, must, within + poll + TIMEOUT, may)

    def bear(self, what, breaking, meanwhile=None, healing=None, seconds=LONGEST_HOLD + POLL + TIMEOUT):
        """Does something that must raise no alert, and checks that no alert fires. Waits longer than any hold."""
        journal = Journal(self.agent, self.identity)
        breaking()
        try:
            if meanwhile:
                meanwhile()
            wait.stays(lambda: not troubles(journal.firing().values()), seconds, f"{what}: silence", poll=0.2)
        except AssertionError:
            self.fail(f"{what} raised {journal.fired}")
        finally:
            (healing or self.store.repair)()

    def await_event(self, name):
        """Waits until this alert fires, and returns it."""
        return wait.until(lambda: self.agent.alerts(alert=f"DruidHa{name}", state="firing"), POLL + TIMEOUT, f"{name} is told", poll=0.1)[0]

    def row(self, node):
        """What the agent says about one node."""
        (cluster,) = [cluster for cluster in self.whole.clusters() if cluster["name"] == self.agent.name]
        (row,) = [row for tier in cluster["tiers"] if tier["tier"] == "metadata" for row in tier["nodes"] if row["node"] == node.address]
        return row

    def await_lag(self, node, **least):
        """Waits until the agent has seen that the node is behind by at least this number of `bytes` or `transactions`."""
        ((unit, amount),) = least.items()
        def behind():
            lags = Metrics(self.whole)[f"druid_ha_replication_lag_{unit}"]
            return any(lag.value >= amount for lag in lags if lag.labels["node"] == node.address)
        wait.until(behind, 2 * POLL + TIMEOUT, f"{node.name} lags by {amount} {unit}", poll=0.2)

    def assert_lost(self, byte_count, words):
        """Checks the number of lost bytes in the text. It may be a little higher, because the server itself logs something every few
        seconds."""
        told = int(re.search(r" (\d+) bytes were lost", words)[1])
        self.assertTrue(0 <= told - byte_count < 1000, f"{byte_count} bytes were lost, told was: {words}")


def of(invariant, server):
    """The identity of an alert about one node."""
    return f"metadata {invariant} {server.address}"


def silent(server):
    """The alert about a node that is silent, but not yet proved to be down. With the short holds of these tests, it may fire first."""
    return f"agent TargetUnknown {server.address}"


__all__ = ["ENDPOINT_POLL", "LONGEST_HOLD", "POLL", "TIMEOUT", "OneCluster", "StoreStage", "of", "on", "silent", "troubles", "wait"]
