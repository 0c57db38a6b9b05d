"""Writes a test for promtool for each row of the catalog: when its alert must fire, and when it must end."""
import json
import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# The alerts of the released versions: tier, name, severity. † marks alerts about single nodes. They must stay.
RELEASED = """
cluster      Unreachable              critical
cluster      CertificateExpiring      warning
cluster      ClocksDiffer             warning
cluster      VersionsDiffer           warning
cluster      NamedQueryFails †        warning
zookeeper    QuorumLost               critical
zookeeper    QuorumAtRisk             warning
zookeeper    MultipleLeaders          critical
zookeeper    MemberDown †             warning
zookeeper    MemberNotServing †       warning
zookeeper    MemberForeign †          critical
zookeeper    EnsembleSizeUnsafe       warning
zookeeper    LearnersOutOfSync †      warning
zookeeper    RequestsBacklogged †     warning
zookeeper    SessionUnusable †        critical
zookeeper    HostDown †               warning
zookeeper    MemberRemoved †          warning
zookeeper    FailsOften †             warning
zookeeper    NewConnectionsFail †     warning
zookeeper    LogStalled †             warning
zookeeper    DataDiffers †            warning
metadata     NoPrimary                critical
metadata     SplitBrain               critical
metadata     NodeDown †               warning
metadata     ReplicationBroken †      warning
metadata     ReplicationLagSevere †   critical
metadata     ReplicationLag †         warning
metadata     NoFailoverCandidate      warning
metadata     ForeignNode †            critical
metadata     EndpointNotPrimary       critical
metadata     DruidOnStandby †         critical
metadata     CommitsStalled           critical
metadata     RetainedWalGrowing †     warning
metadata     FailedOver               info
metadata     ManagerStoreLost         critical
metadata     HostDown †               warning
metadata     ErrantTransactions †     warning
metadata     FailsOften †             warning
metadata     WritesBlocked            critical
metadata     RightsMissing            critical
metadata     LeaderWithoutDatabase    critical
metadata     ConnectionLimitReached   warning
metadata     NewConnectionsFail †     warning
master       NoneServing              critical
master       NodeDown †               warning
master       ConfigurationDiverges    critical
master       HostDown †               warning
master       NoneFound                warning
master       HostIsLocalhost          warning
master       FailsOften †             warning
master       StandbyWithoutDatabase † warning
master       NewConnectionsFail †     warning
role         NoLeader                 critical
role         MultipleLeaders          critical
role         LeaderUnhealthy †        critical
role         LeaderNotInitialized †   critical
role         LeadersDisagree          warning
role         LatchMismatch            warning
role         RedirectBroken †         warning
role         NoStandby                warning
role         StandbyNotCandidate †    warning
role         LeaderFlapping           warning
role         FailoverSlow             warning
role         FailedOver               info
coordinator  DutiesStale †            warning
coordinator  SegmentsUnavailable      warning
coordinator  CoordinationPaused       warning
overlord     NoWorkers                critical
overlord     NoWorkersEnabled         warning
overlord     WorkerUnreachable        warning
overlord     TasksNotStarted          warning
overlord     TasksFail                warning
overlord     RowsNotPublished †       warning
overlord     RowsNotKept †            warning
overlord     StreamUnreachable †      warning
overlord     IngestionStopped †       warning
ingestion    IngestionStopped †       critical
overlord     DataLate †               warning
ingestion    DataLate †               critical
ingestion    SupervisorLost †         critical
historical   SegmentsUnavailable      critical
historical   SegmentsUnderReplicated  warning
historical   LoadQueueStuck           warning
historical   HostDown †               warning
historical   NodeDown †               warning
historical   TierFull                 warning
historical   NoRoomToHeal             warning
historical   FailsOften †             warning
historical   NotAnnounced †           warning
historical   SegmentsUnreadable †     warning
historical   QueriesTimeOut †         warning
historical   NodeSlow †               warning
historical   NewConnectionsFail †     warning
historical   LookupMissing †          warning
historical   DataVanished             critical
historical   DataSourceShrank         warning
broker       NoneServing              critical
broker       NoRedundancy             warning
broker       NodeDown †               warning
broker       NotReady †               warning
broker       QueryFails †             warning
broker       ViewDiverges †           warning
broker       HostDown †               warning
broker       DataSourceDown           critical
broker       DataSourceFails †        warning
broker       DataQueriesFail          critical
broker       FailsOften †             warning
broker       DataServersUnreachable † warning
broker       NotAnnounced †           warning
broker       NamedQueryFails †        critical
broker       NodeSlow †               warning
broker       NewConnectionsFail †     warning
balancer     Down †                   critical
balancer     RoutesToDead †           warning
balancer     Skewed †                 warning
balancer     SinglePoint              info
balancer     DataSourceFails †        warning
router       NodeDown †               warning
router       NoLeaderRoute †          warning
router       NoneServing              critical
router       HostDown †               warning
router       NoBrokerRoute †          warning
router       DataSourceFails †        warning
router       FailsOften †             warning
router       NodeSlow †               warning
router       NewConnectionsFail †     warning
agent        TargetUnknown †          warning
agent        AddressOfOthers †        info
agent        VerdictUnknown           warning
agent        NamedQueryRefused †      warning
"""

ROLES = ("coordinator", "overlord")

# Seconds between two scrapes, and between two evaluations. LONG_STEP is for alerts that wait for minutes.
STEP, LONG_STEP = 5, 60

CLUSTER, NODE = "production", "n1:1"
EXTERNAL_URL = "http://watch1:19105"


def program(name):
    """A program that is built for the tests. They all lie in one folder."""
    return Path(os.environ.get("PAGE_SERVER") or ROOT / "build" / "release" / "tests" / "page_server").with_name(name)


def catalog():
    printed = subprocess.run([program("print_catalog")], check=True, capture_output=True, text=True).stdout
    return [json.loads(line) for line in printed.splitlines()]


def rows():
    """Every invariant of the catalog: (tier, name, severity, seconds, of_a_node). `seconds` is the `for` of its rule, which is the
    longest hold of the invariant."""
    for row in catalog():
        if "name" in row:
            yield row["tier"], row["name"], row["severity"], row["longest_hold"], row["of_a_node"]


def released():
    """(tier, name, severity, of_a_node) of each released alert. The alerts of a role are there for both roles."""
    for line in RELEASED.strip().splitlines():
        tier, name, *dagger, severity = line.split()
        for each in ROLES if tier == "role" else (tier,):
            yield each, name, severity, bool(dagger)


class Story:
    """What two agents export about one invariant over time. The second agent always says `second`.

    `act` adds what the first agent says next: a state; "muted": violated in a maintenance window; "kept": the invariant holds, but the
    agent keeps the alert; "missed": a scrape fails; "stale": the target is gone.
    """

    def __init__(self, tier, name, of_a_node, step, second="unknown"):
        self.labels = {"druid_cluster": CLUSTER, "tier": tier, "invariant": name, **({"node": NODE} if of_a_node else {})}
        self.step, self.second = step, second
        self.told = []

    def act(self, state, seconds):
        """The first agent says `state` for so many seconds. Returns when this begins, in seconds."""
        began = len(self.told) * self.step
        self.told += [state] * (seconds // self.step)
        return began

    def series(self):
        for agent in ("watch1:19105", "watch2:19105"):
            for state in ("holds", "violated", "unknown"):
                labels = {**self.labels, "state": state, "job": "druidwatch", "instance": agent}
                words = [self.second] * len(self.told) if agent == "watch2:19105" else self.told
                yield {"series": f"druid_ha_invariant{{{_matchers(labels)}}}", "values": " ".join(_sample(word, state) for word in words)}
        muted = {"muted": "1", "violated": "0", "missed": "_", "stale": "stale"}
        yield {"series": f'druid_ha_alert_in_maintenance{{{_matchers(self.labels)},job="druidwatch",instance="watch1:19105"}}',
               "values": " ".join(muted.get(word, "_") for word in self.told)}
        kept = {"kept": "1", "missed": "_", "stale": "stale"}
        yield {"series": f'druid_ha_alert_kept{{{_matchers(self.labels)},job="druidwatch",instance="watch1:19105"}}',
               "values": " ".join(kept.get(word, "0") for word in self.told)}
        for agent in ("watch1:19105", "watch2:19105"):
            yield {"series": f'druidwatch_agent_info{{agent="{agent}",external_url="{EXTERNAL_URL}",job="druidwatch",instance="{agent}"}}',
                   "values": f"1+0x{len(self.told)}"}


def _sample(word, state):
    said = {"muted": "violated", "kept": "holds"}.get(word, word)
    return {"missed": "_", "stale": "stale"}.get(word) or ("1" if said == state else "0")


def _matchers(labels):
    return ",".join(f'{name}="{value}"' for name, value in labels.items())


def document(tier, name, severity, seconds, of_a_node, annotations, *, only_fires):
    """The test of one rule. Its alert fires after its hold, not earlier. Missing answers do not end it, but a proof does.
    With `only_fires`, it tests only the beginning."""
    step = STEP if seconds <= 60 else LONG_STEP
    hold = -(-seconds // step) * step  # until the first evaluation after it
    exact = {"severity": severity, "tier": tier, "druid_cluster": CLUSTER, **({"node": NODE} if of_a_node else {})}
    tests = []

    def expected(at, fires):
        return {"eval_time": f"{at}s", "alertname": f"DruidHa{name}",
                "exp_alerts": [{"exp_labels": exact, "exp_annotations": annotations}] if fires else []}

    def story(**second):
        told = Story(tier, name, of_a_node, step, **second)
        told.act("holds", 4 * step)
        return told

    def test(told, *checks):
        tests.append({"interval": f"{step}s", "input_series": list(told.series()), "alert_rule_test": list(checks)})

    fires = story()
    violated = fires.act("violated", hold + 2 * step)
    begins = expected(violated + hold - step, False), expected(violated + hold, True)
    if only_fires:
        test(fires, *begins)
        return {"evaluation_interval": f"{step}s", "tests": tests}
    missed = fires.act("missed", 120)
    fires.act("violated", 2 * step)
    unknown = fires.act("unknown", 600)
    kept = fires.act("kept", 300)
    missed_again = fires.act("missed", 120)
    holds = fires.act("holds", 2 * step)
    test(fires,
         *begins,
         expected(missed + 120 - step, True),
         expected(unknown + 600 - step, True),
         expected(kept + 300 - step, True),
         expected(missed_again + 120 - step, True),
         expected(holds, False))

    two_agents = story(second="violated")
    violated = two_agents.act("violated", hold + 2 * step)
    test(two_agents, expected(violated + hold, True))

    if hold:
        too_short = story()
        too_short.act("violated", hold)
        over = too_short.act("holds", hold + 2 * step)
        test(too_short, expected(over - step, False), expected(over, False), expected(over + hold, False))

    maintained = story()
    maintained.act("muted", hold + 2 * step)
    over = maintained.act("violated", hold + 2 * step)
    test(maintained, expected(over - step, False), expected(over + hold, True))

    never_known = story()
    unknown = never_known.act("unknown", hold + 2 * step)
    test(never_known, expected(unknown + hold + step, False))

    # The last values of an agent that is gone count for three minutes.
    gone = story(second="stale")
    gone.act("violated", hold + 2 * step)
    stale = gone.act("stale", 180 + 2 * step)
    test(gone, expected(stale + 180 - 2 * step, True), expected(stale + 180, False))
    return {"evaluation_interval": f"{step}s", "tests": tests}
