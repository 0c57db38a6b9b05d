"""Fetches Prometheus, Alertmanager and VictoriaMetrics of Debian's testing release, and installs nothing.
`python3 -m lab.debian_testing` prints the folder of their programs. With that folder first in PATH, the lab runs them."""
import shutil
import subprocess
import sys
from pathlib import Path

from . import download

PACKAGES = ("prometheus", "promtool", "prometheus-alertmanager", "victoria-metrics")
RELEASE = "forky"
KEYS = "/usr/share/keyrings/debian-archive-keyring.gpg"


def mirror() -> str:
    """The address of Debian's archive in the settings of this machine's apt."""
    found = subprocess.check_output(["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"], text=True).split()
    if not found:
        raise download.Unavailable("apt knows no archive of Debian here; has apt-get update run?")
    return found[0]


def programs() -> Path:
    """Fetches the versions of today. apt gets lists of its own, so those of the machine stay as they are."""
    folder = download.cache("debian-testing")
    with download.locked(folder):
        unpacked = folder / "unpacked"
        shutil.rmtree(unpacked, ignore_errors=True)
        for each in (unpacked, folder / "lists" / "partial", folder / "empty"):
            each.mkdir(parents=True, exist_ok=True)
        (folder / "sources.list").write_text(f"deb [signed-by={KEYS} target=Packages] {mirror()} {RELEASE} main\n")
        settings = {"Etc::SourceList": folder / "sources.list", "Etc::SourceParts": folder / "empty", "State::Lists": folder / "lists",
                    "State::Status": "/dev/null", "Cache": folder}
        apt = ["env", f"--chdir={unpacked}", "apt-get", *(f"-oDir::{name}={path}" for name, path in settings.items())]
        download.run([*apt, "update", "--error-on=any"], f"apt could not read the list of Debian {RELEASE}. It said:")
        download.run([*apt, "download", *PACKAGES], f"apt could not fetch the packages of Debian {RELEASE}. It said:")
        for package in sorted(unpacked.glob("*.deb")):
            print(package.name, file=sys.stderr)
            download.run(["dpkg-deb", "--extract", package, unpacked], f"{package.name} could not be unpacked:")
            package.unlink()
    return unpacked / "usr" / "bin"


if __name__ == "__main__":
    try:
        print(programs())
    except download.Unavailable as trouble:
        sys.exit(str(trouble))
