#!/usr/bin/env python3
"""bundle_libraries.py ROOT TRIPLE FOLDER: copies the libraries that FOLDER/lib/druidwatch/druidwatch needs, with their notices.

ROOT is a Debian system, and TRIPLE names its processor, as in x86_64-linux-gnu.
"""
import re
import shutil
import subprocess
import sys
from pathlib import Path

NOTICE = """\
The libraries in lib/druidwatch are unchanged files of the packages below. You may replace them with your own builds.
share/doc/druidwatch/notices has the copyright and the license of each package.
Get the sources of a package with: apt-get source SOURCE=VERSION

PACKAGE SOURCE=VERSION
"""


def output(*command: str | Path) -> str:
    return subprocess.check_output(["env", "LC_ALL=C", *command], text=True)


def needed_by(files: list[Path], libraries: Path) -> set[Path]:
    """The libraries that these files need, also indirectly. ldd would tell that only for the processor of this machine."""
    found: set[Path] = set()
    while files:
        #  0x0000000000000001 (NEEDED)             Shared library: [libc.so.6]
        names = re.findall(r"\(NEEDED\).*\[(.+)\]", output("readelf", "--dynamic", *files))
        files = list({libraries / name for name in names} - found)
        found.update(files)
    return found


def write_notices(root: Path, patterns: list[str], folder: Path) -> None:
    query = ["dpkg-query", f"--admindir={root}/var/lib/dpkg"]
    # libc6:amd64: /lib/x86_64-linux-gnu/libc.so.6
    packages = sorted({line.partition(": ")[0] for line in output(*query, "--search", *patterns).splitlines()})
    (folder / "NOTICE").write_text(NOTICE + output(*query, "-W", "-f", "${Package} ${source:Package}=${source:Version}\n", *packages))
    notices = folder / "share/doc/druidwatch/notices"
    shutil.copytree("/usr/share/common-licenses", notices / "common-licenses")
    for name in (package.partition(":")[0] for package in packages):
        shutil.copyfile(root / "usr/share/doc" / name / "copyright", notices / name)


def main(root: Path, triple: str, folder: Path) -> None:
    libraries, bundle = root / "usr/lib" / triple, folder / "lib/druidwatch"
    plugins = list(libraries.glob("libmariadb3/plugin/*.so"))  # for the logins of MySQL and MariaDB
    files = {*plugins, *needed_by([bundle / "druidwatch", *plugins], libraries)}
    (bundle / "loader").mkdir()
    for file in files:
        shutil.copy(file, bundle / ("loader/druidwatch" if file.name.startswith("ld-linux") else file.name))
    write_notices(root, [f"*/lib/{triple}/{file.relative_to(libraries)}" for file in files], folder)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2], Path(sys.argv[3]))
