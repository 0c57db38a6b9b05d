"""Checks that the programs in the packages are hardened, and that all their sources are optimised."""
import os
import platform
import re
import shlex
import tempfile
import unittest
from pathlib import Path

from lab.agent import default_binary
from packages import build, run

# What readelf prints for each protection.
BY_LINKER = {
    "position independent": r"\(FLAGS_1\).* PIE",
    "read-only relocations": r"GNU_RELRO",
    "immediate binding": r"\(FLAGS\).* BIND_NOW",
    "stack not executable": r"GNU_STACK.* RW +0",
}
BY_COMPILER = {
    "stack protector": r"UND __stack_chk_fail@",
    "fortified calls": r"UND __\w+_chk@",
}
BRANCH_PROTECTION = {"x86_64": "-fcf-protection", "aarch64": "-mbranch-protection=standard"}


def setUpModule():
    if "build type: Debug" in run(default_binary(), "version"):
        raise unittest.SkipTest("a debug build is not shipped")


def missing(program, protections):
    text = run("readelf", "--wide", "--program-headers", "--dynamic", "--dyn-syms", program, env=os.environ | {"LC_ALL": "C"})
    return [name for name, pattern in protections.items() if not re.search(pattern, text)]


def assert_bundle_is_hardened(test, folder):
    # The launcher is static, so it names no function of glibc. The class Sources checks how it is compiled.
    test.assertEqual({"program": missing(folder / "lib/druidwatch/druidwatch", BY_LINKER | BY_COMPILER),
                      "launcher": missing(folder / "bin/druidwatch", BY_LINKER)}, {"program": [], "launcher": []})


class Programs(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="druidwatch-package-")))

    def test_the_debian_package_is_hardened(self):
        run("dpkg-deb", "--extract", build(), self.folder)
        self.assertEqual(missing(self.folder / "usr/bin/druidwatch", BY_LINKER | BY_COMPILER), [])

    def test_the_tarball_is_hardened(self):
        run("tar", "xf", build("--tarball"), "--strip-components=1", "-C", self.folder)
        assert_bundle_is_hardened(self, self.folder)

    def test_the_files_of_the_image_are_hardened(self):
        assert_bundle_is_hardened(self, build("--image-files") / "root/usr")


class Sources(unittest.TestCase):
    """One hardened source is enough for readelf. So these tests read the command of each object that the packages need."""

    def setUp(self):
        lines = run("ninja", "-C", default_binary().resolve().parent, "-t", "commands", "packaged").splitlines()
        self.commands = {words[words.index("-o") + 1]: words for words in map(shlex.split, lines) if "-c" in words}
        for target in ("druidwatch", "druidwatch_cli", "launcher"):
            self.assertIn(f"/{target}.dir/", " ".join(self.commands))

    def assert_last_flag(self, kind, wanted):
        """Of several flags of one kind, the compiler takes the last."""
        last = {name: next((word for word in reversed(words) if re.match(kind, word)), "") for name, words in self.commands.items()}
        self.assertEqual({name: flag for name, flag in last.items() if not re.fullmatch(wanted, flag)}, {}, f"they need {wanted}")

    def test_each_is_optimised(self):
        self.assert_last_flag("-O", "-O[23]")

    def test_each_is_hardened(self):
        self.assert_last_flag("-f(no-)?stack-protector", "-fstack-protector-strong")
        self.assert_last_flag("-f(no-)?stack-clash", "-fstack-clash-protection")
        self.assert_last_flag("-[DU]_FORTIFY_SOURCE", "-D_FORTIFY_SOURCE=[23]")
        self.assert_last_flag("-fcf-protection|-mbranch-protection", BRANCH_PROTECTION[platform.machine()])


if __name__ == "__main__":
    unittest.main()
