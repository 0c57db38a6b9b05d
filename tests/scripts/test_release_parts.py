"""Tests how `scripts/test --release` goes on after a stop. Stand-ins replace the programs that build and test."""
import shutil
import subprocess
import unittest
from pathlib import Path

import standin_programs

SCRIPT = Path(__file__).resolve().parents[2] / "scripts" / "test"

# ctest notes each test that it runs, and python3 each seed. They fail for the one that FAILS names.
PROGRAMS = {
    "cmake": "true",
    "python3": """[[ $2 != lab.healthy ]] || echo "healthy ${*:5}" | tee -a "$MACHINE/ran" | grep -qv "${FAILS:-nothing}" """,
    "ctest": """[[ ${!#} != -N ]] || exec printf '  Test #%s\\n' '9: extended_one' '10: extended_two'
                mkdir -p "$2/Testing/Temporary"; touch "$2/Testing/Temporary/LastTest.log"
                echo "$*" | grep -oE 'extended_[a-z]+|tsan' | tee -a "$MACHINE/ran" | grep -qv "${FAILS:-nothing}" """,
}


class ReleaseParts(unittest.TestCase):
    def setUp(self):
        self.machine, self.environment = standin_programs.make(self, PROGRAMS)
        self.tree = self.machine / "tree"
        for folder in ("scripts", "tests/lab"):
            (self.tree / folder).mkdir(parents=True)
        # Only two parts, because the others call programs by their paths.
        script = self.tree / "scripts/test"
        script.write_text(SCRIPT.read_text().replace("\nsummary=", "\nrelease_parts=(extended tsan)\nsummary="))
        script.chmod(0o755)
        shutil.copy(self.machine / "bin/cmake", self.tree / "scripts/setup")
        (self.tree / ".gitignore").write_text("build\n")
        for command in ("init", "add .", "-c user.name=test -c user.email=test@example.org commit -m first"):
            subprocess.run(["git", *command.split()], cwd=self.tree, check=True, capture_output=True)

    def run_script(self, *arguments, fails=""):
        """Returns the exit status, the tests that ran, and the parts that have passed."""
        (self.machine / "ran").write_text("")
        done = subprocess.run([self.tree / "scripts/test", *arguments], env={**self.environment, "FAILS": fails}, text=True,
                              capture_output=True, timeout=60, check=False)
        passed = [line.split()[1] for line in done.stdout.splitlines() if line.startswith("passed ")]
        return done.returncode, (self.machine / "ran").read_text().split(), passed

    def test_a_second_run_plays_only_what_has_not_passed(self):
        self.assertEqual(self.run_script("--release", fails="two"), (1, ["extended_one", "extended_two", "tsan"], ["tsan"]))
        self.assertEqual(self.run_script("--passed"), (1, [], ["tsan"]))
        self.assertEqual(self.run_script("--release"), (0, ["extended_two"], ["extended", "tsan"]))
        self.assertEqual(self.run_script("--passed"), (0, [], ["extended", "tsan"]))

    def test_a_named_part_runs_again_and_its_failure_counts(self):
        self.run_script("--release")
        self.assertEqual(self.run_script("--release", "tsan", fails="tsan"), (1, ["tsan"], ["extended"]))

    def test_single_seeds_can_fail_their_part_but_not_pass_it(self):
        script = self.tree / "scripts/test"
        script.write_text(script.read_text().replace("(extended tsan)", "(healthy)"))
        self.assertEqual(self.run_script("--release", "healthy", "3", "7"), (0, ["healthy", "3", "7"], []))
        self.assertEqual(self.run_script("--passed"), (1, [], []))
        self.assertEqual(self.run_script("--release", "healthy"), (0, ["healthy"], ["healthy"]))
        self.assertEqual(self.run_script("--release", "healthy", "7", fails="7"), (1, ["healthy", "7"], []))
        self.assertEqual(self.run_script("--passed"), (1, [], []))

    def test_nothing_has_passed_after_a_change(self):
        self.run_script("--release")
        (self.tree / "new.cpp").write_text("")
        self.assertEqual(self.run_script("--passed"), (1, [], []))


if __name__ == "__main__":
    unittest.main()
