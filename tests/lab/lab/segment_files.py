"""Makes the segments of a Historical unreadable, as a broken disk does, and repairs them."""
import os
import shutil
from pathlib import Path

from .druid import Druid

# Without it, all replicas of a segment are hard links to the same files, so a fault would hit all Historicals.
OWN_FILES = {"druid.storage.zip": "true"}


def _files(historical: Druid, suffix: str) -> list[Path]:
    return list((historical.folder / "segments").rglob(f"0*{suffix}"))


def _save(file: Path) -> None:
    if not (saved := file.with_suffix(".saved")).exists():  # otherwise a second fault would overwrite the saved bytes
        shutil.copyfile(file, saved)


def _overwrite(file: Path, content: bytes) -> None:
    with file.open("r+b") as opened:
        opened.write(content)


def make_unreadable(historical: Druid) -> None:
    """The Historical has mapped its files into memory. So it goes on running, and each read fails."""
    if not (files := _files(historical, ".smoosh")):
        raise FileNotFoundError(f"{historical.name} has no segment files")
    for file in files:
        _save(file)
        os.truncate(file, 0)


def damage(historical: Druid, source: str, interval: str) -> None:
    """Overwrites the files of one time chunk, if the Historical has them. Only the queries that read this chunk fail."""
    for file in _files(historical, ".smoosh"):
        if file.is_relative_to(historical.folder / "segments" / source / interval.replace("/", "_")):
            _save(file)
            _overwrite(file, b"\xff" * file.stat().st_size)


def restore(historical: Druid) -> None:
    """Writes into the files that are still mapped, so the Historical needs no restart."""
    for saved in _files(historical, ".saved"):
        _overwrite(saved.with_suffix(".smoosh"), saved.read_bytes())
        saved.unlink()
