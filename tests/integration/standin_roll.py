"""A cluster of stand-ins whose processes can restart one by one, with an agent and with programs for `roll`."""
import json
import os
import subprocess

from lab import ask, wait
from lab.agent import Agent, password_file
from lab.roll import Programs, Roll
from lab.standin_druid import StandInDruid
from lab.standin_segments import StandInSegments
from lab.webhook import Webhook

WORKERS, PROCESSES = "/druid/indexer/v1/workers", "/druid/coordinator/v1/cluster"
POLLS = dict.fromkeys(("master_slow", "duties", "broker_query", "broker_view", "historical", "supervisors"), "1s")
NOTICED = 3  # seconds until the agent has seen that a process has ended or serves
HEALTHY = 20  # seconds from the agent's start to its first yes


def node_of(url):
    return url.removeprefix("http://")


def is_down(agent, node):
    return any(row["node"] == node and row["state"] == "down" and "refused" in row["said"]
               for tier in agent.clusters()[0]["tiers"] for row in tier["nodes"])


class RollingCluster:
    """Two processes of each kind: Historicals, workers, Brokers and masters. A worker has a task until it is disabled."""

    def __init__(self, lab):
        self.lab = lab
        self.segments = segments = StandInSegments(lab, historicals=2, copies=2)
        self.druid = segments.druid
        # A stand-in for a Router has the only answer that the agent needs of a worker.
        workers = StandInDruid(lab, "workers", masters=0, routers=2, leader=self.druid.leader).start().await_ready()
        self.standins = {node_of(url): standin for standin in (self.druid, segments.historicals, workers) for url in standin.urls}
        self.historicals, self.workers = segments.nodes, [node_of(url) for url in workers.urls]
        self.brokers, self.masters = [node_of(url) for url in self.druid.brokers], [node_of(url) for url in self.druid.masters]
        self.leader, self.closed, self.disabled = self.masters[0], set(), set()
        self.announce_historicals()
        self.list_workers()
        self.chat, self.programs = Webhook(lab, "chat"), Programs(lab)
        webhooks = [{"url_file": str(password_file(lab.root, self.chat.url, "chat.url")), "format": "slack"}]
        self.settings = json.loads(segments.druidwatch_config()) | {"global": {"poll": POLLS}, "alerting": {"webhooks": webhooks}}
        self.agent = Agent(lab, json.dumps(self.settings))
        self.restart_node = self.programs.add("restart", lambda call: self.restart(call.node))
        self.for_workers = [f"--{verb}-worker={self.programs.add(verb, self.switch_worker)}" for verb in ("disable", "enable")]

    def __enter__(self):
        self.chat.start()
        self.programs.__enter__()
        self.agent.start().await_ready()
        wait.until(lambda: self.agent.clusters()[0]["stands"], HEALTHY, "the cluster is healthy")
        return self

    def __exit__(self, *_):
        self.programs.__exit__()
        self.chat.stop()

    def roll(self, *words):
        """Unless `words` has these flags, the run gives up after a minute."""
        limits = [f"{flag}=1m" for flag in ("--wait", "--for") if not any(word.startswith(flag + "=") for word in words)]
        return Roll(self.agent, *limits, *words)

    def calls(self):
        return [(call.program, call.node) for call in self.programs.calls]

    def maintenance(self, *words):
        return subprocess.run([self.agent.binary, "maintenance", f"--url={self.agent.url}", *words], stdout=subprocess.PIPE, text=True,
                              check=True, env=os.environ | {"SUDO_USER": "carol"}).stdout

    def switch_worker(self, call):
        (self.disabled.add if call.program == "disable" else self.disabled.discard)(call.node)
        self.list_workers()

    def announce_historicals(self):
        listed = ask.get(self.druid.leader + PROCESSES).json
        listed["historical"] = [{"host": "127.0.0.1", "service": "druid/historical", "plaintextPort": int(node.partition(":")[2])}
                                for node in self.historicals]
        for master in self.druid.masters:
            self.druid.say(master, PROCESSES, body=json.dumps(listed))

    def list_workers(self):
        def entry(node):
            tasks = [] if node in self.disabled else [f"task_at_{node}"]
            return {"worker": {"scheme": "http", "host": node, "ip": "127.0.0.1", "capacity": 2, "category": "_default_worker_category",
                               "version": "" if node in self.disabled else "0"},
                    "currCapacityUsed": len(tasks), "availabilityGroups": tasks, "runningTasks": tasks, "blacklistedUntil": None}
        listed = json.dumps([entry(node) for node in self.workers if node not in self.closed])
        self.druid.say(f"http://{self.leader}", WORKERS, body=listed)

    def stop(self, node):
        """Returns when the agent can know it, because a real process needs that long to start."""
        self.closed.add(node)
        if node == self.leader:
            (self.leader,) = set(self.masters) - {node}
            self.segments.tell_segments(f"http://{self.leader}")
            self.list_workers()
            self.druid.lead(f"http://{self.leader}")
        self.standins[node].close(f"http://{node}")
        self.list_workers()
        if node in self.workers:
            before = self.readings_of_workers()
            wait.until(lambda: self.readings_of_workers() >= before + 2, NOTICED, "the agent reads the list of workers", poll=0.1)
        else:
            wait.until(lambda: is_down(self.agent, node), NOTICED, f"the agent knows that {node} is down", poll=0.1)

    def start(self, node):
        self.closed.discard(node)
        self.standins[node].open(f"http://{node}")
        self.list_workers()

    def restart(self, node):
        self.stop(node)
        self.start(node)

    def readings_of_workers(self):
        return len(self.druid.asked(f"http://{self.leader}").get(WORKERS, ()))
