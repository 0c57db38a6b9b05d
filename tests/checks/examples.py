"""Checks that the example output in the manual is what the program prints: python3 examples.py [--write] [BUILD].

A page shows an example in a fenced block after the line `<!-- example: NAME -->`. BUILD is build/release by default.
"""
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/lab"))

from lab.place import Lab  # noqa: E402
from lab.standin_chats import StandInChat  # noqa: E402

BLOCK = re.compile(r"^(<!-- example: (?P<name>[\w-]+) -->\n```\w*\n).*?^```$", re.MULTILINE | re.DOTALL)


def output_of(*command: str | Path, folder: str | Path = ROOT) -> str:
    return subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout


def beginning(text: str, lines: int) -> str:
    return "".join(text.splitlines(keepends=True)[:lines]) + "...\n"


def test_alert(program: Path) -> str:
    """A stand-in answers for Slack."""
    with Lab() as lab, StandInChat(lab, "slack") as slack:
        os.environ["WEBHOOK"] = slack.url
        (lab.root / "c.yml").write_text(json.dumps({"clusters": [{"name": "production", "druid": {"brokers": [slack.url]}}],
                                                    "alerting": {"webhooks": [{"url_file": "env:WEBHOOK", "format": "slack"}]}}))
        printed = output_of(program, "test-alert", "--config.file=c.yml", folder=lab.root)
        return printed.replace(f"{slack.host}:{slack.port}", "hooks.slack.com:443")


def record(build: Path) -> str:
    with (subprocess.Popen([build / "tests/page_server"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as agent,
          tempfile.TemporaryDirectory() as folder):
        assert agent.stdout
        return output_of(build / "druidwatch", "record", f"--url=http://127.0.0.1:{int(agent.stdout.readline())}",
                         "--to=2026-11-24T00:01:00Z", folder=folder)


def examples(build: Path) -> dict[str, str]:
    program, printed = build / "druidwatch", json.loads(output_of(build / "tests/print_examples"))
    outputs = {
        "check": printed["check"],
        "status": printed["status"],
        "drill": printed["drill"],
        "report --from=1h --objective=99.9": printed["report"][:-1],
        "audit": beginning(printed["audit"], 14),
        "discover zk1:2181 --cluster.name=production": printed["discover"],
        "ok-to-stop m2:8081": printed["m2:8081"],
        "ok-to-stop pg1:5432": printed["pg1:5432"],
        "test-alert": test_alert(program),
        "record": record(build),
        "replay druidwatch.recording": output_of(program, "replay", "tests/fixtures/recordings/member-down.recording"),
        "runbook role/NoLeader": output_of(program, "runbook", "role/NoLeader").partition("   ```")[0] + "...\n",
        "rules": beginning(output_of(program, "rules", "--config.file=packaging/druidwatch.yml"), 1),
        "version": re.split(r"(?<=\d\.\d\.\d)", output_of(program, "version"))[0] + " ...\n",  # the rest depends on the build
    }
    texts = {"slack": printed["slack"] + "\n", "alert": json.dumps(printed["alert"], indent=2) + "\n",
             "incident": "$ druidwatch report production-20261124T000100Z\n" + printed["incident"][:-1]}
    for command, output in outputs.items():
        name = command.split()[0]
        texts[name] = texts.get(name, "") + f"$ druidwatch {command}\n{output}"
    return texts


def main(arguments: list[str]) -> int:
    given = [argument for argument in arguments if argument != "--write"]
    texts = examples(Path(given[0]).resolve() if given else ROOT / "build/release")
    unused, objections = set(texts), []
    for page in [ROOT / "README.md", ROOT / "alerts/README.md", *ROOT.glob("docs/*.md")]:
        written = page.read_text()
        unused -= {block["name"] for block in BLOCK.finditer(written)}
        current = BLOCK.sub(lambda block: f"{block[1]}{texts[block['name']]}```", written)
        if current != written and "--write" in arguments:
            page.write_text(current)
        elif current != written:
            objections.append(f"{page.relative_to(ROOT)} has an old example: python3 tests/checks/examples.py --write")
    objections += [f"no page shows the example {name}" for name in sorted(unused)]
    print("\n".join(objections) or "all examples are up to date")
    return 1 if objections else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
