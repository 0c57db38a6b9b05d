"""A lab: the folder of its servers and their ports. It makes sure that all servers end."""
import concurrent.futures
import fcntl
import json
import os
import shutil
import tempfile
import threading
from pathlib import Path

from .ports import Ports
from .process import Process

MEMORY = "/dev/shm"
STATE = "lab.json"  # a folder with this file is a lab, and may be emptied


class Lab:
    """Used in a `with` statement, it ends its servers at the end, and removes its folder if that is a temporary one. A `lasting` lab
    goes on when this process ends; another process opens it by the same folder. With `in_memory`, the folder is in memory. That is for
    labs with many databases, because each has a thousand files."""

    def __init__(self, root=None, *, lasting=False, in_memory=False):
        self.temporary = root is None
        memory = MEMORY if in_memory and os.access(MEMORY, os.W_OK) else None
        self.root = Path(root or tempfile.mkdtemp(prefix="druidwatch-lab-", dir=memory)).resolve()
        self.lasting = lasting
        self.root.mkdir(parents=True, exist_ok=True)
        self.root.chmod(0o755)  # PostgreSQL runs as another user and must be able to enter
        known = self.remembered()
        if not known and not self.temporary and any(self.root.iterdir()):
            raise ValueError(f"{self.root} is not empty and not a lab")
        self.ports = Ports(known.get("ports"))
        self.servers = []
        self.making = threading.Lock()  # held while something is made that all servers of the lab share
        self.remember()

    def remembered(self):
        try:
            return json.loads((self.root / STATE).read_text())
        except FileNotFoundError:
            return {}

    def remember(self, **facts):
        """Writes `facts` and the ports into the folder, for the next process that opens this lab."""
        state = {**self.remembered(), **facts, "ports": self.ports.known}
        fresh = self.root / (STATE + ".new")
        fresh.write_text(json.dumps(state, indent=1))
        fresh.rename(self.root / STATE)

    def alone(self):
        """Locks a lasting lab, so that only one command at a time changes it. Closing the returned file unlocks it."""
        lock = open(self.root / ".lock", "w")
        fcntl.flock(lock, fcntl.LOCK_EX)
        return lock

    def port(self, name):
        return self.ports[name]

    def folder(self, name):
        folder = self.root / name
        folder.mkdir(exist_ok=True)
        return folder

    def processes(self):
        """Every server of this lab that runs, by name, also those that another process has started."""
        found = {}
        for path in sorted(self.root.glob("*/pid")):
            try:
                process = Process.parse(path.read_text())
            except (OSError, ValueError):
                continue
            if process.alive:
                found[path.parent.name] = process
        return found

    def end(self):
        """Kills every server. To end normally would take half a minute for a Druid without its ZooKeeper, and no data of a lab is
        needed afterwards."""
        in_parallel([process.end for process in self.processes().values()])
        self.ports.release()

    def remove(self):
        self.end()
        if folder := os.environ.get("DRUIDWATCH_LAB_LOGS"):
            self.move_logs_to(Path(folder))
        shutil.rmtree(self.root, ignore_errors=True)

    def move_logs_to(self, folder: Path) -> None:
        for log in self.root.glob("*/log"):
            if log.is_file():
                shutil.move(log, folder / f"{self.root.name}-{log.parent.name}.log")
        for recording in self.root.glob("*/recording"):  # of an agent; `druidwatch replay` shows what it knew
            shutil.move(recording, folder / f"{self.root.name}-{recording.parent.name}-recording")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        # DRUIDWATCH_LAB_KEEP=1 keeps the folder, so that you can read logs and configuration after a failure.
        if self.temporary and not os.environ.get("DRUIDWATCH_LAB_KEEP"):
            self.remove()
        else:
            self.end()


def in_parallel(actions, at_once=None):
    """Runs the actions in parallel, at most `at_once` of them at the same time, and waits for all of them. If some fail, raises the
    error of the first of them."""
    actions = list(actions)
    if not actions:
        return []
    with concurrent.futures.ThreadPoolExecutor(at_once or len(actions)) as pool:
        running = [pool.submit(action) for action in actions]
        concurrent.futures.wait(running)
    return [done.result() for done in running]
