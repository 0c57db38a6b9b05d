"""Copies the rules and the dashboards into the chart: python3 copies.py. With links, a copy of the chart's folder would not render."""
import shutil
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILES = ROOT / "packaging/helm/druidwatch/files"


def originals() -> dict[Path, Path]:
    """The original of each copy."""
    dashboards = {FILES / "dashboards" / file.name: file for file in ROOT.glob("dashboards/json/*.json")}
    return {FILES / "rules.yml": ROOT / "alerts/druidwatch.rules.yml", **dashboards}


if __name__ == "__main__":
    shutil.rmtree(FILES, ignore_errors=True)
    for copy, original in originals().items():
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(original, copy)
