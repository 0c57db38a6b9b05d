"""A copy of the scripts that publish, with a release whose files contain no program."""
import re
import shutil
import subprocess
from pathlib import Path

import standin_programs

ROOT = Path(__file__).resolve().parents[2]
VERSION = re.search(r"project\(druidwatch VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
TAG = f"v{VERSION}"
ARCHITECTURES = ("amd64", "arm64")
# A stand-in for the forge's command. It lists the tags in RELEASED, and writes down a new release.
STANDIN_GH = """[[ $1 != api ]] || { echo "${RELEASED:-}"; exit "${GH_ENDS:-0}"; }
                printf '%s\\n' "$@" >"$MACHINE/created"; cat >"$MACHINE/notes" """


class SmallRelease:
    def __init__(self, test, registry, programs):
        self.root, self.environment = standin_programs.make(test, {"gh": STANDIN_GH, **programs})
        self.environment |= {"DRUIDWATCH_REGISTRY": registry, "DRUIDWATCH_REGISTRY_USER": "publisher",
                             "DRUIDWATCH_REGISTRY_PASSWORD": "of the registry", "SOURCE_DATE_EPOCH": "1000000000"}
        self.folder = self.root / f"build/druidwatch-{VERSION}"
        self.folder.mkdir(parents=True)
        shutil.copytree(ROOT / "scripts", self.root / "scripts")
        shutil.copy(ROOT / "CMakeLists.txt", self.root)
        (self.root / "CHANGELOG.md").write_text(f"# Changelog\n\n## {VERSION} - today\n\n### Added\n\n- `new`\n\n## 0.0.1\n\n- `old`\n")
        for arch in ARCHITECTURES:
            name = f"druidwatch-{VERSION}.linux-{arch}"
            (self.root / name).mkdir()
            (self.root / name / "NOTICE").write_text(f"Some words first.\n\nlibssl3 openssl=3.0-{arch}\n")
            shutil.make_archive(self.folder / name, "gztar", self.root, name)
            self.image(arch).touch()

    def image(self, arch):
        return self.folder / f"druidwatch-{VERSION}.linux-{arch}.oci.tar"

    def run(self, *command, **environment):
        return subprocess.run(command, env=self.environment | environment, cwd=self.root, capture_output=True, text=True, timeout=120)

    def complete(self, version=VERSION):
        return self.run(ROOT / "packaging/complete-release", self.folder, version)

    def publish(self, *arguments, **environment):
        return self.run(self.root / "scripts/publish", *arguments, **environment)

    def noted(self, name):
        """What a stand-in has written into this file."""
        return (self.root / name).read_text() if (self.root / name).exists() else ""
