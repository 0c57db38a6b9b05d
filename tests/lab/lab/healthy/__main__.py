"""Runs healthy Druid clusters with the settings and the data of production, and judges what druidwatch says about them."""
import argparse
import json
import os
import shutil
import subprocess
import sys
import traceback
from dataclasses import asdict
from pathlib import Path

from .. import network, wait
from ..agent import REPOSITORY, default_binary
from ..druid_releases import DEFAULT
from . import judge, observation, site, trial
from .faults import FAULTS
from .plan import Plan
from .row import RELEASES
from .table import DEFAULT_SEEDS, ROWS, plan_of
from .user import NotHealthy

OBSERVATION, TROUBLE, PLAN = "observation.json", "trouble.txt", "plan.txt"


def stored(plan: Plan, folder: Path) -> observation.Observation | None:
    """After a change of the table, a seed may draw another plan than the stored one."""
    if (folder / OBSERVATION).exists() and (folder / PLAN).read_text() == str(plan):
        return observation.parse(json.loads((folder / OBSERVATION).read_text()))
    return None


def complaints(plan: Plan, folder: Path) -> list[str]:
    if seen := stored(plan, folder):
        return judge.complaints(plan, seen)
    if (folder / TROUBLE).exists():
        return ["no verdict, because the lab failed: " + (folder / TROUBLE).read_text().splitlines()[0]]
    return ["not run"]


def play(plan: Plan, folder: Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    (folder / PLAN).write_text(str(plan))
    try:
        seen = trial.play(plan, folder)
    except (wait.NotInTime, NotHealthy, RuntimeError, OSError, subprocess.TimeoutExpired) as trouble:
        (folder / TROUBLE).write_text(f"{trouble}\n{traceback.format_exc()}")
        return
    unfinished = folder / f"{OBSERVATION}.new"  # so the file is complete or missing, also after an interruption
    unfinished.write_text(json.dumps(asdict(seen), indent=1))
    unfinished.rename(folder / OBSERVATION)


def report(plan: Plan, folder: Path) -> bool:
    """Prints the result, and returns whether it is good."""
    found = complaints(plan, folder)
    print(f"{'FAILED' if found else 'passed'}  {folder.name}", *found, sep="\n  - ")
    if seen := stored(plan, folder):
        print("  lines per minute in the request log:", ", ".join(f"{name} {count:g}" for name, count in seen.requests_per_minute.items()))
        for fault in seen.faults:
            if fault.fired_after is not None:
                print(f"  {fault.name}: {fault.alert} after {fault.fired_after:.0f} s; promised within {fault.promised:g} s")
    sys.stdout.flush()
    return not found


def prepare(plans: list[Plan]) -> None:
    """Downloads come first, because the firewall needs a network that has only loopback."""
    needs_firewall = any(plan.has(FAULTS) for plan in plans)
    if needs_firewall and (os.getuid() != 0 or not shutil.which("iptables")):
        sys.exit(f"healthy: the row {FAULTS.name} needs root, and iptables (scripts/setup installs it)")
    if not default_binary().exists():
        sys.exit(f"healthy: there is no {default_binary()}: build druidwatch, or name one in DRUIDWATCH_BINARY")
    for plan in plans:
        site.download(plan)
    if needs_firewall:
        network.leave_the_machine()


def print_table() -> None:
    for row in ROWS.values():
        seeds = [seed for seed in DEFAULT_SEEDS if plan_of(seed).has(row)]
        print(f"{row.name:30}{row.sentence}\n{'':30}Druid {', '.join(map(str, row.releases))}; seeds {', '.join(map(str, seeds))}")


def chosen_plans(options: argparse.Namespace) -> dict[str, Plan]:
    """By the name of the folder for the result."""
    if not options.rows:
        return {f"seed-{seed}": plan_of(seed) for seed in options.seeds or DEFAULT_SEEDS}
    plan = Plan(options.release).adding(ROWS[name] for name in options.rows)
    if objection := plan.objection():
        sys.exit(f"healthy: {objection}")
    return {"rows": plan}


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m lab.healthy", description=__doc__)
    parser.add_argument("seeds", nargs="*", type=int, metavar="SEED", help="by default, those of 1 to 10 that have not passed")
    parser.add_argument("--rows", nargs="+", choices=ROWS, metavar="ROW", help="run one cluster with only these rows, and those they need")
    parser.add_argument("--release", type=int, choices=RELEASES, default=DEFAULT, help="of Druid, for --rows")
    parser.add_argument("--results", type=Path, default=REPOSITORY / "build/healthy/by-hand", metavar="FOLDER")
    parser.add_argument("--table", action="store_true", help="start nothing; list the rows")
    parser.add_argument("--show", action="store_true", help="start nothing; print what each seed draws, and judge its stored result again")
    options = parser.parse_args()
    if options.seeds and options.rows:
        parser.error("give seeds or --rows, not both")
    if options.table:
        print_table()
        return 0
    plans = {options.results / name: plan for name, plan in chosen_plans(options).items()}
    is_named = options.seeds or options.rows
    to_play = {} if options.show else {folder: plan for folder, plan in plans.items() if is_named or complaints(plan, folder)}
    if to_play:
        prepare(list(to_play.values()))
    passed = 0
    for folder, plan in plans.items():
        print(f"\n{folder.name}: {plan}", flush=True)
        if folder in to_play:
            play(plan, folder)
        passed += report(plan, folder)
    print(f"\n{passed} of {len(plans)} passed. The logs and the agent's recordings are in {options.results}")
    return 0 if passed == len(plans) else 1


if __name__ == "__main__":
    sys.exit(main())
