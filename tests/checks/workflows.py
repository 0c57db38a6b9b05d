"""Checks the workflows in .github with actionlint: python3 workflows.py [--fetch].

With --fetch, it only installs actionlint. Ends with 77 if that is not possible.
"""
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "lab"))
from lab import conda
from lab.download import Unavailable
from unittests import SKIPPED

ROOT = Path(__file__).resolve().parents[2]


def main(arguments: list[str]) -> int:
    try:
        actionlint = conda.package("actionlint==1.7.12") / "bin/actionlint"
    except Unavailable as why:
        print(f"skipped: {why}")
        return SKIPPED
    return 0 if arguments == ["--fetch"] else subprocess.call([actionlint], cwd=ROOT)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
