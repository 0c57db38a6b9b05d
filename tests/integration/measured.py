"""Reads the metrics of a running agent."""
import re
import subprocess
from dataclasses import dataclass
from functools import lru_cache

_SAMPLE = re.compile(r"^([a-z_]+)(?:\{(.*)\})? (\S+)$")
_LABEL = re.compile(r'([a-z_]+)="((?:[^"\\]|\\.)*)"')


@dataclass
class Sample:
    labels: dict
    value: float


class Metrics:
    """The metrics of one scrape, by name."""

    def __init__(self, agent):
        self.samples = {}
        for line in agent.metrics().splitlines():
            if found := _SAMPLE.match(line):
                name, labels, value = found.groups()
                self.samples.setdefault(name, []).append(Sample(dict(_LABEL.findall(labels or "")), float(value)))

    def __getitem__(self, name):
        return self.samples.get(name, [])

    def value(self, name, **labels):
        """The value of the only series with these labels."""
        (found,) = [sample for sample in self[name] if labels.items() <= sample.labels.items()]
        return found.value

    def by_label(self, name, label):
        return {sample.labels[label]: sample.value for sample in self[name]}


@lru_cache
def optimised(binary):
    """Whether this is an optimised build without sanitizers, like the one that is shipped. Only then do times and sizes count."""
    version = subprocess.run([binary, "version"], check=True, capture_output=True, text=True).stdout
    return "build type: Debug" not in version and b"__sanitizer_" not in binary.read_bytes()


def missed_rounds(agent):
    """How many rounds could not begin in time, and how many of them are allowed. A busy machine may delay the agent, because two cores
    also run a whole cluster. If the agent itself delayed its probes by waiting, it would miss a round of each target in every interval,
    which is more than this. The host of a virtual machine may stop it for seconds, and the rounds of that time are allowed, too."""
    metrics = Metrics(agent)
    share = (0.01 if optimised(agent.binary) else 0.05) + agent.stolen_share()
    return metrics.value("druidwatch_missed_rounds_total"), share * metrics.value("druidwatch_probes_total")
