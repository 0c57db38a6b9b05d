"""Makes the segments of a Historical unreadable, as a broken disk does, and repairs them."""
import os
import shutil
from pathlib import Path

from .druid import Druid

# Without it, all replicas of a segment are hard links to the same files, so a fault would hit all Historicals.
OWN_FILES = {"druid.storage.zip": "true"}


def _files(historical: Druid, suffix: str) -> list[Path]:
    return list((historical.folder / "segments").rglob(f"0*{suffix}"))


def make_unreadable(historical: Druid) -> None:
    """The Historical has mapped its files into memory. So it goes on running, and each read fails."""
    if not (files := _files(historical, ".smoosh")):
        raise FileNotFoundError(f"{historical.name} has no segment files")
    for file in files:
        if file.stat().st_size:  # otherwise a second call would overwrite the saved bytes
            shutil.copyfile(file, file.with_suffix(".saved"))
            os.truncate(file, 0)


def restore(historical: Druid) -> None:
    """Writes into the files that are still mapped, so the Historical needs no restart."""
    for saved in _files(historical, ".saved"):
        shutil.copyfile(saved, saved.with_suffix(".smoosh"))
        saved.unlink()
