"""Shows that the scenarios find faults. Plants some in the agent, and plays tests/scenarios with one at a time.

`python3 tests/simulation/planted_faults.py [NAME...]` takes some minutes, because it builds the program. It works on a copy of the sources
in build/planted-faults. tests/checks/test_simulation.py checks each day that the faults still fit the sources.
"""
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COPY = ROOT / "build" / "planted-faults"


@dataclass
class Fault:
    """An expression of the sources, and what stands there with the fault."""
    file: str
    right: str
    wrong: str
    also: Fault | None = None  # a second guard against the same mistake

    def switched_by(self, name: str) -> str:
        """Either expression. The program takes the wrong one if PLANTED_FAULT is `name`."""
        is_planted = ('[] { static const char* fault = std::getenv("PLANTED_FAULT"); '
                      f'return fault && std::string_view(fault) == "{name}"; }}()')
        return f"({is_planted} ? {self.wrong} : {self.right})"


FAULTS = {
    "nodes that hang are only silent": Fault("agent/invariants/outage.cpp", "best == Status::failing", "false"),
    "a kept alert counts as a fault": Fault("agent/alerting/alert.cpp", "!alert.over", "true"),
    "a jump of the clock counts as downtime": Fault("agent/watch/part_recorder.cpp", "abs(jump) < smallest_jump", "true"),
    "a restart begins a new incident": Fault("agent/watch/part_recorder.cpp", "!cluster.incidents.empty()", "false"),
    "silence pages nobody": Fault("agent/invariants/outage.cpp", "best == Status::not_checked", "true"),
    "a name without an address proves nothing": Fault("agent/analysis/reported_processes.cpp", "!name.is_certain", "true"),
    "a paused Patroni would promote": Fault("agent/cluster/metadata/manager_answers.cpp", 'fields["pause"] == true', "false"),
    "nobody notices that Patroni has lost its store": Fault(
        "agent/invariants/metadata/no_primary.cpp", "!any_has(StoreAccess::lost)", "true"),
    "lost segments page only without any Historical": Fault(
        "agent/invariants/data/segments.cpp", "none_is_left || !holders.empty()", "none_is_left"),
    "a silent Historical counts as healthy": Fault(
        "agent/invariants/data/segments.cpp", "unproved_servers(facts)", "failing_servers(facts)"),
    "a standby that streams is no sign of its primary": Fault(
        "agent/invariants/metadata/no_primary.cpp", "is_there_sign_of_primary(facts)", "false"),
    "a dead Router pages nobody": Fault(
        "agent/invariants/queries/router.cpp",
        "do_brokers_serve != true && broker::explains_entry_point(facts, service.best_status())", "true"),
    "a new segment that loads counts as progress of older ones": Fault(
        "agent/cluster/data/backlog.cpp", "waiting < oldest_work_", "waiting < lowest(now - 1s, now - 1s)"),
    "tasks on full workers count as stuck": Fault("agent/cluster/record_answer.cpp", "workers->is_room_free()", "true"),
    "two leaders are never proved": Fault("agent/invariants/masters/leaders.cpp", "claims_still(overlap->other)", "false"),
    "a member whose disk hangs is a voter": Fault("agent/analysis/zookeeper/ensemble.cpp", "member.trends.log.is_stalled()", "false"),
    "ok-to-stop trusts a standby without the database": Fault("agent/stopping/stop_leaders.cpp", "access < in_doubt", "true"),
    "ok-to-stop forgets the quorum": Fault("agent/stopping/stop_leaders.cpp", "!before.quorum.has_quorum(serving)", "false"),
    "a lost quorum counts from a member's earlier restart": Fault(
        "agent/analysis/zookeeper/ensemble.cpp", "!since || failing->mono > since->mono", "!since || failing->mono < since->mono"),
    "a frozen leader is blamed for its work": Fault(
        "agent/invariants/masters/leader_work.cpp", "answers.term() & undisturbed", "cluster::Epoch()",
        Fault("agent/invariants/masters/leader_work.cpp", "hangs_at.value_or(seen->answered.mono)", "now")),
    "while ZooKeeper can't write, a restarted master holds the latch": Fault(
        "agent/invariants/masters/leader_work.cpp", "!facts.ensemble->proven", "false"),
    "a process that only the agent can't reach is down": Fault(
        "agent/analysis/node_status.cpp", "announced(facts, *node.process) == false", "true"),
    "a lost host pages for its database after the consequences": Fault(
        "agent/analysis/node_status.cpp", "is_host_lost(facts, node.database->node)", "false"),
    "one good answer ends an intermittent outage": Fault(
        "agent/analysis/rates/rates.cpp", "rate.stays_high |= still_fails_mostly(windows, now)", "false"),
    "a Router is blamed for Brokers that fail often": Fault(
        "agent/analysis/rates/rates.cpp", "has_other_cause(facts, check.first, name, check.second, just_down)", "false"),
    "the agent's own lossy network pages beside a peer": Fault(
        "agent/analysis/rates/rates.cpp", "is_lost_only_here(facts, tier, node)", "false"),
    "a busy Historical pages": Fault("agent/analysis/paths/blame.cpp", "first_that(busy)", "nullptr"),
    "a query that waits for a dropped Historical pages": Fault(
        "agent/analysis/queries/query_faults.cpp", "broker.ready.timeline().since_restart() & since_suspects_changed(facts, failed)",
        "broker.ready.timeline().since_restart()"),
}


def planted_sources() -> dict[str, str]:
    """The text of each file with its faults. Raises LookupError if a fault does not fit the sources."""
    texts: dict[str, str] = {}
    for name, fault in [(name, part) for name, whole in FAULTS.items() for part in (whole, whole.also) if part]:
        text = texts.get(fault.file) or "#include <cstdlib>\n" + (ROOT / fault.file).read_text()
        if text.count(fault.right) != 1:
            raise LookupError(f"{fault.file} has changed. Correct this fault in FAULTS: {name}")
        texts[fault.file] = text.replace(fault.right, fault.switched_by(name))
    return texts


def copy_sources() -> None:
    """Writes only the files that differ from the last copy, so that the build can go on from there."""
    planted = planted_sources()
    listed = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard"], cwd=ROOT, check=True, text=True,
                            stdout=subprocess.PIPE).stdout.splitlines()
    files = {name for name in listed if (ROOT / name).is_file()}
    for source in [*COPY.glob("agent/**/*.cpp"), *COPY.glob("exporters/**/*.cpp"), *COPY.glob("tests/**/*.cpp")]:
        if str(source.relative_to(COPY)) not in files:
            source.unlink()
    for name in files:
        content = planted[name].encode() if name in planted else (ROOT / name).read_bytes()
        copy = COPY / name
        if not copy.exists() or copy.read_bytes() != content:
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_bytes(content)


def first_failure(fault: str = "") -> str:
    """Returns the first scenario that fails, as FILE:LINE; empty if none fails."""
    played = subprocess.run([COPY / "build/release/tests/simulate", "--fail-fast", "tests/scenarios"], cwd=ROOT, text=True,
                            env={**os.environ, "PLANTED_FAULT": fault}, check=False, stdout=subprocess.PIPE)
    if played.returncode not in (0, 1):
        sys.exit(f"The simulation ends with {played.returncode}, with the fault: {fault}")
    return played.stdout.partition(": ")[0] if played.returncode == 1 else ""


def main(names: list[str]) -> int:
    copy_sources()
    for command in (["--preset", "release"], ["--build", "--preset", "release", "--target", "simulate"]):
        subprocess.run(["cmake", *command], cwd=COPY, check=True, stdout=subprocess.DEVNULL)
    if scenario := first_failure():
        sys.exit(f"A scenario fails without a planted fault: {scenario}")
    missed = 0
    for name in names or FAULTS:
        scenario = first_failure(name)
        print(f"found   {name}: {scenario}" if scenario else f"MISSED  {name}", flush=True)
        missed += not scenario
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
