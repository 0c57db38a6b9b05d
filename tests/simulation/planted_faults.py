"""Shows that the simulation finds faults. Plants some in the agent, and simulates stories with one at a time.

`python3 tests/simulation/planted_faults.py [NAME...]` takes some minutes, because it builds the program. It works on a copy of the sources
in build/planted-faults. Uncommitted changes are not in it.
"""
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COPY = ROOT / "build" / "planted-faults"
SEEDS = "2000"


@dataclass
class Fault:
    """An expression of the sources, and what stands there with the fault."""
    file: str
    right: str
    wrong: str
    also: "Fault | None" = None  # a second guard against the same mistake

    def switched_by(self, name: str) -> str:
        """Either expression. The program takes the wrong one if PLANTED_FAULT is `name`."""
        is_planted = ('[] { static const char* fault = std::getenv("PLANTED_FAULT"); '
                      f'return fault && std::string_view(fault) == "{name}"; }}()')
        return f"({is_planted} ? {self.wrong} : {self.right})"


FAULTS = {
    "hung Brokers page nobody": Fault("agent/invariants/queries/broker.cpp", "!all_fail && !outage", "true"),
    "hung masters are not known to hang": Fault("agent/invariants/masters/master.cpp", "!witness || master.reached_by(now)", "true"),
    "a name without an address proves nothing": Fault("agent/invariants/reported_processes.cpp", "!name.is_certain", "true"),
    "a paused Patroni would promote": Fault("agent/cluster/metadata/manager_answers.cpp", 'fields["pause"] == true', "false"),
    "nobody notices that Patroni has lost its store": Fault(
        "agent/invariants/metadata/failover_manager.cpp", "!any_has(StoreAccess::lost)", "true"),
    "lost segments page only without any Historical": Fault(
        "agent/invariants/data/segments.cpp", "none_is_left || !holders.empty()", "none_is_left"),
    "a silent Historical counts as healthy": Fault(
        "agent/invariants/data/segments.cpp", "unproved_servers(view, now)", "failing_servers(view, now)"),
    "silent databases page nobody": Fault(
        "agent/invariants/metadata/metadata.cpp", "is_silent_without_sign_of_primary(view, now)", "false"),
    "a dead Router pages nobody": Fault("agent/invariants/queries/router.cpp", "!all_fail || brokers_serve == false", "true"),
    "two leaders are never proved": Fault("agent/invariants/masters/role.cpp", "claims_still(overlap->other)", "false"),
    "ok-to-stop forgets the quorum": Fault("agent/stopping/stop_leaders.cpp", "!before.quorum.has_quorum(serving)", "false"),
    "a lost quorum counts from a member's earlier restart": Fault(
        "agent/invariants/zookeeper/ensemble.cpp", "!since || failing->mono > since->mono", "!since || failing->mono < since->mono"),
    "a frozen leader is blamed for its work": Fault(
        "agent/invariants/masters/role_work.cpp", "answers.term() & undisturbed", "cluster::Epoch()",
        Fault("agent/invariants/masters/role_work.cpp", "hangs_at.value_or(seen->answered.mono)", "now")),
    "while ZooKeeper can't write, a restarted master holds the latch": Fault(
        "agent/invariants/masters/role_work.cpp", "!assess(*view.zookeeper, now).proven", "false"),
    "a process that only the agent can't reach is down": Fault(
        "agent/invariants/liveness.cpp", "announced(view, process, now) == false", "true"),
    "a lost host pages for its database after the consequences": Fault(
        "agent/invariants/lost_hosts.cpp", "proof_of_lost_host(view, node.node, now)", "std::optional<cluster::Evidence>{}"),
}


def plant_all(sources: Path) -> None:
    for name, fault in [(name, part) for name, whole in FAULTS.items() for part in (whole, whole.also) if part]:
        source = sources / fault.file
        text = source.read_text()
        if text.count(fault.right) != 1:
            sys.exit(f"{fault.file} has changed. Correct FAULTS: {fault.right}")
        source.write_text("#include <cstdlib>\n" + text.replace(fault.right, fault.switched_by(name)))


def first_mistake(simulate: Path, fault: str = "") -> str:
    """Returns the first mistake that the simulation shows; empty if it shows none."""
    stories = subprocess.run([simulate, "--fail-fast", "--seeds", SEEDS], env={**os.environ, "PLANTED_FAULT": fault}, text=True,
                             check=False, stdout=subprocess.PIPE)
    return stories.stdout.splitlines()[0] if stories.returncode == 1 else ""


def missed_faults(simulate: Path, names: list[str]) -> int:
    if mistake := first_mistake(simulate):
        sys.exit(f"The simulation complains without a planted fault: {mistake}")
    missed = 0
    for name in names:
        mistake = first_mistake(simulate, name)
        print(f"{'found ' if mistake else 'MISSED'}  {name}{f': {mistake}' if mistake else ''}", flush=True)
        missed += not mistake
    return missed


def main(names: list[str]) -> int:
    subprocess.run(["git", "worktree", "remove", "--force", str(COPY)], cwd=ROOT, capture_output=True)
    subprocess.run(["git", "worktree", "add", "--detach", str(COPY), "HEAD"], cwd=ROOT, check=True, capture_output=True)
    try:
        plant_all(COPY)
        for command in (["--preset", "release"], ["--build", "--preset", "release", "--target", "simulate"]):
            subprocess.run(["cmake", *command], cwd=COPY, check=True, stdout=subprocess.DEVNULL)
        return 1 if missed_faults(COPY / "build/release/tests/simulate", names or list(FAULTS)) else 0
    finally:
        subprocess.run(["git", "worktree", "remove", "--force", str(COPY)], cwd=ROOT, check=True)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
