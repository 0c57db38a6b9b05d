"""Checks that each relative link in a Markdown file leads to a file, and to a heading if it names one: python3 links.py."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from tree import files_of

ROOT = Path(__file__).resolve().parents[2]
LINK = re.compile(r"\]\((?P<file>[^)\s#:]*)(?:#(?P<anchor>[^)\s]+))?\)")
CODE_BLOCK = re.compile(r"^ *```.*?^ *```$", re.MULTILINE | re.DOTALL)


def prose_of(page: Path) -> str:
    return CODE_BLOCK.sub("", page.read_text())


def anchors_of(page: Path) -> set[str]:
    """The heading "## Druid's `tls` keys" has the anchor "druids-tls-keys"."""
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in re.findall(r"^#+ (.+)", prose_of(page), re.MULTILINE)}


def objections(page: Path) -> Iterator[str]:
    for link in LINK.finditer(re.sub(r"`[^`\n]*`|(?<=\n\n)(    .*\n)+", "", prose_of(page))):
        target = page.parent / link["file"] if link["file"] else page
        if not target.exists() or (link["anchor"] and link["anchor"] not in anchors_of(target)):
            yield f"{page.relative_to(ROOT)}: {link[0][2:-1]} leads nowhere"


if __name__ == "__main__":
    found = [objection for name in files_of(ROOT) if name.endswith(".md") for objection in objections(ROOT / name)]
    print("\n".join(found) or "every link leads somewhere")
    sys.exit(1 if found else 0)
