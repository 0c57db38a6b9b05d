"""Runs the unittests of one file or one folder for ctest: python3 unittests.py FILE|FOLDER.

Ends with 0 when all passed, with 77 when all were skipped, and with 1 also when there was none. A
lab that can't be had (lab.download.Unavailable: no registry to fetch a server from) is a skip. If a
test fails, the logs of its servers stay in a temporary folder.
"""
import contextlib
import os
import resource
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

SKIPPED = 77


class Result(unittest.TextTestResult):
    def addError(self, test, error):
        if error[0].__name__ == "Unavailable":
            self.addSkip(test, str(error[1]))
        else:
            super().addError(test, error)


def load(path):
    folder, pattern = (path, "test_*.py") if path.is_dir() else (path.parent, path.name)
    # A package is imported from where it lies, so that its modules can name each other.
    top = folder.parent if (folder / "__init__.py").exists() else folder
    return unittest.TestLoader().discover(str(folder), pattern, str(top))


def take_a_share_of_the_cpu():
    """Linux divides the CPU among sessions first (autogroup). Each server of a test has its own session, and ctest shares one with all
    tests. So a test that waits for its servers would get the smallest share. This gives it a session of its own, with a larger share."""
    with contextlib.suppress(OSError):
        os.setsid()
        Path("/proc/self/autogroup").write_text("-10")


def main(arguments, stream=None):
    logs = os.environ["DRUIDWATCH_LAB_LOGS"] = tempfile.mkdtemp(prefix="druidwatch-logs-")
    result = unittest.TextTestRunner(stream, verbosity=2, buffer=True, resultclass=Result).run(
        load(Path(arguments[0]).resolve()))
    if result.wasSuccessful() or not os.listdir(logs):
        shutil.rmtree(logs)
    else:
        print(f"the logs of the servers: {logs}")
    used = [resource.getrusage(who) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)]
    print(f"CPU, with that of its servers: {sum(one.ru_utime + one.ru_stime for one in used):.0f} s")
    for test, reason in result.skipped:
        print(f"skipped: {test}: {reason}")
    if not result.wasSuccessful() or not (result.testsRun or result.skipped):
        return 1
    return SKIPPED if len(result.skipped) >= result.testsRun else 0


if __name__ == "__main__":
    take_a_share_of_the_cpu()
    sys.exit(main(sys.argv[1:]))
