"""Causes faults in a real Druid cluster while a user works with it, and judges what druidwatch says. It needs root."""
import argparse
import contextlib
import json
import multiprocessing
import os
import shutil
import subprocess
import sys
import traceback
from dataclasses import asdict
from multiprocessing.synchronize import Lock
from pathlib import Path

from .. import kafka, network, wait
from ..agent import REPOSITORY, default_binary
from ..artifacts import druid_classpath
from ..druid_releases import DEFAULT
from ..process import end_with
from ..server import Ended
from . import manual, observation, trial
from .cases import CASES, Case
from .causes import NoEffect
from .site import Site
from .table import HEAD, Row, row_of

OBSERVATION, TROUBLE = "observation.json", "trouble.txt"
TROUBLES_OF_LAB = (wait.NotInTime, subprocess.TimeoutExpired, NoEffect, Ended, OSError)


def stored(case: Case, results: Path) -> observation.Observation | None:
    file = results / case.name / OBSERVATION
    return observation.parse(json.loads(file.read_text())) if file.exists() else None


def stored_row(case: Case, results: Path) -> Row:
    folder = results / case.name
    if seen := stored(case, results):
        return row_of(case, seen)
    if (folder / TROUBLE).exists():
        return Row(case.name, False, "FAILED in the lab: " + (folder / TROUBLE).read_text().splitlines()[0])
    return Row(case.name, False, "OPEN: not run")


def store(seen: observation.Observation, folder: Path) -> None:
    """The file is complete or missing, also if the run is interrupted."""
    unfinished = folder / f"{OBSERVATION}.new"
    unfinished.write_text(json.dumps(asdict(seen)))
    unfinished.rename(folder / OBSERVATION)


def empty_folder(case: Case, results: Path) -> Path:
    folder = results / case.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    return folder


def store_trouble(trouble: Exception, folder: Path) -> None:
    (folder / TROUBLE).write_text(f"{trouble}\n{traceback.format_exc()}")


def open_cases(results: Path) -> list[Case]:
    return [case for case in CASES.values() if not stored_row(case, results).has_passed]


def play_one(site: Site, case: Case, results: Path, hold: float) -> bool:
    """Returns whether the site is known to work again."""
    folder = empty_folder(case, results)
    try:
        store(trial.play(site, case, folder, hold), folder)
    except TROUBLES_OF_LAB as trouble:
        store_trouble(trouble, folder)
    print(stored_row(case, results), flush=True)
    return (folder / OBSERVATION).exists()


def play_all(cases: list[Case], results: Path, hold: float, starting: Lock) -> None:
    """`starting` lets only one job start its cluster at a time, because a start takes all the CPU time that it can get."""
    network.leave_the_machine()
    waiting = sorted(cases, key=lambda case: case.setup)
    while waiting:
        with contextlib.ExitStack() as cluster:
            with starting:
                print(f"starting a cluster; faults to go: {len(waiting)}", flush=True)
                try:
                    site = cluster.enter_context(Site(waiting[0].setup))
                except TROUBLES_OF_LAB as trouble:  # on a busy machine; the other faults and jobs go on
                    case = waiting.pop(0)
                    store_trouble(trouble, empty_folder(case, results))
                    print(stored_row(case, results), flush=True)
                    continue
            works = True
            while works and waiting and waiting[0].setup == site.setup:
                works = play_one(site, waiting.pop(0), results, hold)


def play_side_by_side(cases: list[Case], results: Path, hold: float, jobs: int) -> bool:
    """Each job is a process with its own network and cluster. Returns whether all of them have reached their end."""
    context = multiprocessing.get_context("fork")
    starting = context.Lock()
    first, *others = (cases[job::jobs] for job in range(min(jobs, len(cases))))

    def play_in_child(share: list[Case], parent: int) -> None:
        end_with(parent)
        play_all(share, results, hold, starting)

    processes = [context.Process(target=play_in_child, args=(share, os.getpid()), daemon=True) for share in others]
    for process in processes:
        process.start()
    play_all(first, results, hold, starting)
    for process in processes:
        process.join()
    return all(process.exitcode == 0 for process in processes)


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


def print_for_manual(cases: list[Case], results: Path) -> int:
    played = {case.name: (case, seen) for case in cases if (seen := stored(case, results))}
    print(manual.summary(seen for _, seen in played.values()), manual.table(played.values()), sep="\n\n")
    if missing := [case.name for case in cases if case.name not in played]:
        print(f"\nWithout a result: {', '.join(missing)}.")
    return 1 if missing else 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="python3 -m lab.users", description=__doc__)
    parser.add_argument("faults", nargs="*", metavar="FAULT", help="by default, all that have not passed in the folder of results")
    parser.add_argument("--results", type=Path, default=REPOSITORY / "build/users/by-hand", metavar="FOLDER")
    parser.add_argument("--hold", type=float, default=trial.LONGEST_HOLD_SECONDS, metavar="SECONDS", help="end each fault by then")
    parser.add_argument("--table", action="store_true", help="cause no fault; list the faults, and judge their stored results again")
    parser.add_argument("--manual", action="store_true", help="cause no fault; print the stored results as the manual has them")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="run so many clusters side by side; each needs 2.5 GB")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if unknown := [name for name in options.faults if name not in CASES]:
        parser.error(f"there is no fault {unknown[0]}; choose from: {', '.join(CASES)}")
    named = [CASES[name] for name in options.faults]
    if options.manual:
        return print_for_manual(named or list(CASES.values()), options.results)
    if not options.table and (cases := named or open_cases(options.results)):
        prepare(cases)
        if not play_side_by_side(cases, options.results, options.hold, options.jobs):
            sys.exit("users: a job has ended early; its error is above")
    rows = [stored_row(case, options.results) for case in named or CASES.values()]
    print("", HEAD, *rows, sep="\n")
    print(f"\n{sum(row.has_passed for row in rows)} of {len(rows)} passed. To see why: druidwatch replay {options.results}/FAULT/recording")
    return 0 if all(row.has_passed for row in rows) else 1


if __name__ == "__main__":
    sys.exit(main())
