"""Runs `druidwatch roll`, and gives it programs that call functions of this process."""
import json
import os
import shlex
import signal
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from . import ask, wait
from .agent import REPOSITORY
from .webhook import Received, Webhook

DONE, STOPPED, LEFT_FOR_LAST, NOT_BEGUN = range(4)
EXAMPLES = REPOSITORY / "packaging" / "roll"
FOR_WORKERS = (f"--disable-worker={EXAMPLES}/disable-worker", f"--enable-worker={EXAMPLES}/enable-worker")

# Servers end with the process that has started them, so a program can't start one itself.
PROGRAM = """\
import http.client, json, os, sys
variables = {{name: value for name, value in os.environ.items() if name.startswith("DRUIDWATCH_")}}
connection = http.client.HTTPConnection("127.0.0.1", {port})
connection.request("POST", "/", json.dumps({{"program": "{name}", "arguments": sys.argv[1:], "variables": variables}}))
sys.exit(connection.getresponse().status != 200)
"""


@dataclass
class Call:
    """One start of a program."""

    program: str
    arguments: list[str]
    variables: dict[str, str]

    @property
    def node(self) -> str:
        return self.arguments[-1]


class Programs:
    """Within a `with` statement, its programs work. `calls` has their starts, in order."""

    def __init__(self, lab: Any) -> None:
        self.calls: list[Call] = []
        self._folder: Path = lab.folder("programs")
        self._actions: dict[str, Callable[[Call], object]] = {}
        self._server = Webhook(lab, "programs", self._answer)

    def __enter__(self) -> Self:
        self._server.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._server.stop()

    def add(self, name: str, action: Callable[[Call], object]) -> str:
        """Returns the path of a program that runs the action. The program fails if the action raises an error."""
        self._actions[name] = action
        path = self._folder / name
        path.write_text(f"#!{sys.executable} -IS\n" + PROGRAM.format(port=self._server.port, name=name))
        path.chmod(0o755)
        return str(path)

    def _answer(self, request: Received) -> int:
        self.calls.append(call := Call(**json.loads(request.body)))
        try:
            self._actions[call.program](call)
        except Exception:
            traceback.print_exc()
            return 500
        return 200


class Roll:
    """Within a `with` statement, the command runs. What it prints is shown, and kept in `lines` and `errors`."""

    def __init__(self, agent: Any, *words: str) -> None:
        self.command = [str(agent.binary), "roll", f"--url={agent.url}", *words]
        self.lines: list[str] = []
        self.errors: list[str] = []

    def __enter__(self) -> Self:
        print(f"$ {shlex.join(self.command)}", flush=True)
        self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                                        process_group=0)
        self._readers = [threading.Thread(target=self._read, args=pair, daemon=True)
                         for pair in ((self.process.stdout, self.lines), (self.process.stderr, self.errors))]
        for reader in self._readers:
            reader.start()
        return self

    def __exit__(self, *_: object) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.await_end()

    def press_ctrl_c(self) -> None:
        """Like a terminal, it signals the whole process group."""
        os.killpg(self.process.pid, signal.SIGINT)

    @property
    def text(self) -> str:
        return "\n".join(self.lines + self.errors)

    def await_end(self) -> int:
        """Returns the exit status. The flags --wait and --for limit the time."""
        status = self.process.wait()
        for reader in self._readers:
            reader.join(wait.ALLOWANCE_SECONDS)  # a program that is still running keeps the pipe open
        return status

    @staticmethod
    def _read(pipe: Any, lines: list[str]) -> None:
        with pipe:
            for line in pipe:
                lines.append(line.rstrip("\n"))
                print(line, end="", flush=True)


def windows_of(agent: Any) -> list[Any]:
    """The maintenance windows that are open."""
    return list(ask.get(agent.url + "/api/v1/maintenance").json["windows"])
