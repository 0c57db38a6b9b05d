"""Causes faults in a real Druid cluster while a user works with it, and judges what druidwatch says. It needs root."""
import argparse
import json
import os
import shutil
import sys
import traceback
from dataclasses import asdict
from pathlib import Path

from .. import kafka, network
from ..agent import REPOSITORY, default_binary
from ..artifacts import druid_classpath
from ..druid_releases import DEFAULT
from ..server import Ended
from ..wait import NotInTime
from . import observation, trial
from .cases import CASES, Case
from .causes import NoEffect
from .site import Site
from .table import HEAD, Row, row_of

OBSERVATION, TROUBLE = "observation.json", "trouble.txt"


def stored_row(case: Case, results: Path) -> Row:
    folder = results / case.name
    if (folder / OBSERVATION).exists():
        return row_of(case, observation.parse(json.loads((folder / OBSERVATION).read_text())))
    if (folder / TROUBLE).exists():
        return Row(case.name, False, "FAILED in the lab: " + (folder / TROUBLE).read_text().splitlines()[0])
    return Row(case.name, False, "OPEN: not run")


def store(seen: observation.Observation, folder: Path) -> None:
    """The file is complete or missing, also if the run is interrupted."""
    unfinished = folder / f"{OBSERVATION}.new"
    unfinished.write_text(json.dumps(asdict(seen)))
    unfinished.rename(folder / OBSERVATION)


def open_cases(results: Path) -> list[Case]:
    return [case for case in CASES.values() if not stored_row(case, results).has_passed]


def play_one(site: Site, case: Case, results: Path, hold: float) -> bool:
    """Returns whether the site is known to work again."""
    folder = results / case.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    try:
        store(trial.play(site, case, folder, hold), folder)
    except (NotInTime, NoEffect, Ended, OSError) as trouble:
        (folder / TROUBLE).write_text(f"{trouble}\n{traceback.format_exc()}")
    print(stored_row(case, results), flush=True)
    return (folder / OBSERVATION).exists()


def play_all(cases: list[Case], results: Path, hold: float) -> None:
    waiting = sorted(cases, key=lambda case: case.setup)
    while waiting:
        print(f"starting a cluster; faults to go: {len(waiting)}", flush=True)
        with Site(waiting[0].setup) as site:
            works = True
            while works and waiting and waiting[0].setup == site.setup:
                works = play_one(site, waiting.pop(0), results, hold)


def prepare(cases: list[Case]) -> None:
    """Downloads come first, because the lab's network has only loopback."""
    if os.getuid() != 0 or not shutil.which("iptables"):
        sys.exit("users: this needs root, and iptables (scripts/setup installs it)")
    if not default_binary().exists():
        sys.exit(f"users: there is no {default_binary()}: build druidwatch, or name one in DRUIDWATCH_BINARY")
    druid_classpath(DEFAULT)
    if any(case.setup.stream for case in cases):
        kafka.classpath()
        kafka.druid_extension(DEFAULT)
    network.leave_the_machine()


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m lab.users", description=__doc__)
    parser.add_argument("faults", nargs="*", metavar="FAULT", help="by default, all that have not passed in the folder of results")
    parser.add_argument("--results", type=Path, default=REPOSITORY / "build/users/by-hand", metavar="FOLDER")
    parser.add_argument("--hold", type=float, default=trial.LONGEST_HOLD_SECONDS, metavar="SECONDS", help="end each fault by then")
    parser.add_argument("--table", action="store_true", help="cause no fault; list the faults, and judge their stored results again")
    options = parser.parse_args()
    if unknown := [name for name in options.faults if name not in CASES]:
        parser.error(f"there is no fault {unknown[0]}; choose from: {', '.join(CASES)}")
    named = [CASES[name] for name in options.faults]
    if not options.table and (cases := named or open_cases(options.results)):
        prepare(cases)
        play_all(cases, options.results, options.hold)
    rows = [stored_row(case, options.results) for case in named or CASES.values()]
    print("", HEAD, *rows, sep="\n")
    print(f"\n{sum(row.has_passed for row in rows)} of {len(rows)} passed. To see why: druidwatch replay {options.results}/FAULT/recording")
    return 0 if all(row.has_passed for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
