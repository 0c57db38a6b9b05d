"""Reads what Druid's processes log."""
import re
import time
from collections import Counter
from collections.abc import Iterable, Iterator
from pathlib import Path

from .observation import LogEntry

OUR_ID = "druidwatch-"  # each query of druidwatch has an id that begins so
SAMPLE_QUERY = "sample"
# The lab's own pattern, and the one of Druid's default, which Peons may use.
FIRST_LINE = re.compile(r"\S*\d\d:\d\d:\d\d[.,]\d+ (?P<level>[A-Z]+) +(?P<text>.*)")
LONGEST_TEXT = 2000


def complaints(process: str, text: str) -> list[LogEntry]:
    found: list[tuple[str, list[str]]] = []
    for line in text.splitlines():
        if first := FIRST_LINE.match(line):
            found.append((first["level"], [first["text"]]))
        elif found and not line.startswith("\t"):
            found[-1][1].append(line)
    return [LogEntry(process, level, " ".join(lines)[:LONGEST_TEXT]) for level, lines in found if level in ("WARN", "ERROR", "FATAL")]


def our_requests(text: str) -> list[str]:
    return [line for line in text.splitlines() if "LoggingRequestLogger" in line and OUR_ID in line]


def kinds_of_queries(requests: Iterable[str]) -> dict[str, int]:
    """Counts sample queries that have succeeded as SAMPLE_QUERY, and all others by their type."""
    def kind(line: str) -> str:
        if '"bySegment":true' in line and '"success":true' in line:
            return SAMPLE_QUERY
        return found[1] if (found := re.search(r'"queryType":"(\w+)"', line)) else "sql"
    return dict(Counter(map(kind, requests)))


class NewLines:
    """What the processes of a lab log from now on. `patterns` are relative to its folder, and begin with the name of a process."""

    def __init__(self, root: Path, patterns: list[str]) -> None:
        self.root, self.patterns = root, patterns
        self._sizes = {file: file.stat().st_size for file in self._files()}
        self._began = time.monotonic()

    def _files(self) -> list[Path]:
        return [file for pattern in self.patterns for file in self.root.glob(pattern) if file.is_file()]

    def by_process(self) -> Iterator[tuple[str, str]]:
        for file in self._files():
            process, *rest = file.relative_to(self.root).parts
            with file.open("rb") as log:
                log.seek(self._sizes.get(file, 0))
                yield process if len(rest) == 1 else f"{process}-peon", log.read().decode(errors="replace")

    def complaints(self) -> list[LogEntry]:
        return [entry for process, text in self.by_process() for entry in complaints(process, text)]

    def requests_per_minute(self) -> dict[str, float]:
        minutes = (time.monotonic() - self._began) / 60
        return {process: round(count / minutes, 1) for process, text in self.by_process() if (count := len(our_requests(text)))}
