"""Gives a process of Druid a clock of its own, with libfaketime."""
from pathlib import Path
from typing import Any


class Clock:
    """Make it before the process starts. The process reads the new time within a second."""

    def __init__(self, druid: Any, seconds: int = 0) -> None:
        [library] = Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")
        self._file: Path = druid.folder / "clock"
        # The JVM measures its timeouts by the monotonic clock, which NTP does not set either.
        druid.variables |= {"LD_PRELOAD": str(library), "FAKETIME_TIMESTAMP_FILE": str(self._file), "FAKETIME_CACHE_DURATION": "1",
                            "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0"}
        self.set_ahead(seconds)

    def set_ahead(self, seconds: int) -> None:
        unfinished = self._file.with_suffix(".next")
        unfinished.write_text(f"{seconds:+}")
        unfinished.replace(self._file)
