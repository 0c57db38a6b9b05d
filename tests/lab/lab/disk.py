"""Disks with faults, each for one server: a small one that a test can fill up, and one that can stall."""
import errno
import os
import shutil
import subprocess
import tempfile
import weakref
from collections.abc import Iterable
from pathlib import Path

from .process import Process


def possible():
    """Whether this machine lets us mount in a namespace. In containers, this is often forbidden."""
    command = ["unshare", *_flags(), "mount", "-t", "tmpfs", "none", "/mnt"]
    try:
        return subprocess.run(command, capture_output=True).returncode == 0
    except FileNotFoundError:
        return False


def _flags(user=None):
    return ["--mount"] if os.getuid() == 0 and not user else ["--user", "--map-root-user", "--mount"]


class SmallDisk:
    """A small disk at `path`, for a command that is started by `inside`. It is in memory, in a mount namespace of the server, and empty
    after each start. `user` is the account of the server, if it has its own."""

    def __init__(self, path, megabytes=8, user=None):
        self.path, self.megabytes, self.user = Path(path), megabytes, user

    def inside(self, command):
        """Returns `command`, changed so that it runs with this disk."""
        self.path.mkdir(parents=True, exist_ok=True)
        # The filler is made here, because root can't create a file in the namespace of another user.
        mount = 'mount -t tmpfs -o size="$1"m,mode=777 none "$2" && touch "$2/filler" && shift 2 && exec "$@"'
        return ["unshare", *_flags(self.user), "sh", "-c", mount, "sh", str(self.megabytes), str(self.path), *map(str, command)]

    def fill(self, process):
        """Writes until the disk is full. `process` is a process that runs inside."""
        with open(self._filler(process), "ab", buffering=0) as filler:
            try:
                while True:
                    filler.write(bytes(4096))
            except OSError as trouble:
                if trouble.errno != errno.ENOSPC:
                    raise

    def free(self, process: Process) -> None:
        os.truncate(self._filler(process), 0)

    def _filler(self, process: Process) -> str:
        return f"/proc/{process.pid}/root{self.path}/filler"


class StallingDisk:
    """While it stalls, the server waits for each fsync. A library that is loaded into the server looks for a file in `folder`."""

    SOURCE = Path(__file__).with_name("stalling_disk.c")

    def __init__(self, folder: Path) -> None:
        own = Path(tempfile.mkdtemp(prefix="druidwatch-disk-"))  # `folder` may be in /dev/shm, which containers mount with noexec
        own.chmod(0o755)
        weakref.finalize(self, shutil.rmtree, own, ignore_errors=True)
        self.library, self.stalled = own / "stalling_disk.so", folder / "stalled"

    def inside(self, command: Iterable[object]) -> list[str]:
        """Returns `command`, changed so that it runs with this disk."""
        subprocess.run(["clang-19", "-shared", "-fPIC", "-o", self.library, self.SOURCE], check=True)
        return ["env", f"LD_PRELOAD={self.library}", f"DISK_STALLS_WHILE={self.stalled}", *map(str, command)]

    def stall(self) -> None:
        self.stalled.touch()

    def slow_down(self, milliseconds: int) -> None:
        new = self.stalled.with_suffix(".new")  # the server must never see the file empty
        new.write_text(str(milliseconds))
        new.rename(self.stalled)

    def recover(self) -> None:
        self.stalled.unlink(missing_ok=True)
