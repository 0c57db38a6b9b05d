"""Runs `druidwatch ok-to-stop`."""
import json
import subprocess
from typing import Any

from .agent import default_binary

YES, NOT_NOW, NO, UNKNOWN = range(4)


def command(*words: str) -> list[str]:
    return [str(default_binary()), "ok-to-stop", *words]


def sources_of(agent: Any) -> tuple[str, str]:
    """The flags of both ways to ask: the running agent, and its file."""
    return f"--url={agent.url}", f"--config.file={agent.config_file}"


def expect(status: int, *words: str) -> str:
    """Returns what the command prints. Raises AssertionError if it ends with another status."""
    done = subprocess.run(command(*words), stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != status:
        raise AssertionError(f"ok-to-stop {' '.join(words)} ends with {done.returncode}, not {status}:\n{done.stdout}")
    return done.stdout


def document(status: int, *words: str) -> Any:
    return json.loads(expect(status, "--format=json", *words))
