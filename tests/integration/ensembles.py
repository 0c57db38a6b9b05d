"""Runs several ZooKeeper ensembles without Druid at the same time. One agent watches each of them as a cluster of its own."""
import unittest

from stage import TIMEOUT, Agent, Lab, Unavailable, Watched, alerting, identity, wait, yaml
from lab.place import in_parallel

ROUND = 2  # seconds in which every member is asked for a new session; while the agent is suspicious, also for its state
SUSPICIOUS = 0.5  # seconds between two questions to each member after a first failure
STARTING = 8  # servers that start at the same time: more than an ensemble has, and few enough to leave CPU time to other tests


def start_in_turns(servers):
    """Starts servers in this order and waits until all are ready. Members of one ensemble stand together, because each is ready only
    when a majority runs."""
    in_parallel([lambda server=server: server.start().await_ready() for server in servers], at_once=STARTING)


def of_a_cluster(alert):
    """The identity of an alert if several clusters are watched: "five zookeeper MemberDown 127.0.0.1:2181"."""
    return f"{alert['druid_cluster']} {identity(alert)}"


class EnsembleStage(Watched):
    """The base of test classes with ensembles. A subclass makes its `ensembles`, by name. All tests of a class share them and the
    agent."""

    identity = staticmethod(of_a_cluster)
    holds = {}  # shorter holds by the name of the invariant, if its own hold is minutes long

    @classmethod
    def make(cls, lab):
        raise NotImplementedError

    @classmethod
    def watched_as(cls, name, ensemble):
        """The section `zookeeper` of this cluster in the agent's configuration."""
        return {"ensemble": [member.address for member in ensemble.members]}

    @classmethod
    def setUpClass(cls):
        cls.lab = Lab()
        cls.addClassCleanup(cls.lab.__exit__)
        try:
            cls.ensembles = cls.make(cls.lab)
        except Unavailable as reason:
            raise unittest.SkipTest(str(reason))
        start_in_turns(cls.lab.servers)
        cls.prepare()
        cls.agent = Agent(cls.lab, cls.configuration()).start().await_ready()

    @classmethod
    def prepare(cls):
        """Changes the ensembles before the agent starts. Subclasses override it."""

    @classmethod
    def configuration(cls):
        return yaml.dump({
            "clusters": [{"name": name, "zookeeper": cls.watched_as(name, ensemble)} for name, ensemble in cls.ensembles.items()],
            "alerting": cls.alerting(),
        })

    @classmethod
    def alerting(cls):
        """The section `alerting` of the agent's configuration."""
        return alerting(cls.holds)

    def provoke(self, what, breaking, must, within, may=(), healing=None):
        """Breaks all ensembles at once and checks the alerts, as `see_through` does. `breaking` gets the name and the ensemble, and
        returns the members that it broke."""
        def everywhere():
            touched = in_parallel([lambda name=name, ensemble=ensemble: breaking(name, ensemble)
                                   for name, ensemble in self.ensembles.items()])
            return [f"{name} {server.name}" for name, servers in zip(self.ensembles, touched) for server in servers]

        self.see_through(what, everywhere, healing or self.repair, must, within, may)

    def repair(self):
        members = [member for ensemble in self.ensembles.values() for member in ensemble.members]
        for member in members:
            member.thaw()
        start_in_turns(members)

    def invariants(self, cluster):
        """Every verdict about this cluster."""
        (known,) = [known for known in self.agent.clusters() if known["name"] == cluster]
        return known["invariants"]

    def verdicts(self, cluster, name, tier="zookeeper"):
        """The verdicts of one invariant by node, each with its state, text and evidence."""
        return {verdict["node"]: verdict for verdict in self.invariants(cluster) if (verdict["tier"], verdict["name"]) == (tier, name)}

    def await_verdict(self, cluster, name, node, state, seconds):
        def judged():
            verdict = self.verdicts(cluster, name).get(node)
            return verdict if verdict and verdict["state"] == state else None
        try:
            return wait.until(judged, seconds, f"{cluster}: {name} of {node or 'the ensemble'} is {state}")
        except wait.NotInTime as late:
            self.fail(f"{late}; it is {self.verdicts(cluster, name)}")


def down(cluster, member):
    return f"{cluster} zookeeper MemberDown {member.address}"


__all__ = ["ROUND", "SUSPICIOUS", "TIMEOUT", "EnsembleStage", "down"]
