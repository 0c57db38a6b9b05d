"""Tests scripts/publish and packaging/complete-release. Stand-ins replace gh, buildah and helm."""
import tarfile
import unittest

from small_release import ARCHITECTURES, TAG, VERSION, SmallRelease

REGISTRY = "127.0.0.1:1/team"
PROGRAMS = {
    "buildah": """echo "$*" >>"$MACHINE/calls"
                  while shift; do [[ $1 != --digestfile ]] || echo sha256:abc >"$2"; done""",
    "helm": 'echo "$*" >>"$MACHINE/calls"; [[ $1 != push ]] || exit "${PUSH_ENDS:-0}"',
}


class Publish(unittest.TestCase):
    def setUp(self):
        self.release = SmallRelease(self, REGISTRY, PROGRAMS)
        self.assert_passed(self.release.complete())

    def assert_passed(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)

    def assert_refused(self, done, reason=""):
        self.assertEqual(done.returncode, 1)
        self.assertIn(reason, done.stderr)
        self.assertEqual(self.release.noted("calls") + self.release.noted("created"), "")

    def test_the_release_has_all_files_and_the_changes_of_its_version(self):
        self.assert_passed(self.release.publish(TAG))
        files = {word.rpartition("/")[2] for word in self.release.noted("created").splitlines() if "/" in word}
        programs = {f"druidwatch-{VERSION}.linux-{arch}.{ending}" for arch in ARCHITECTURES for ending in ("tar.gz", "oci.tar")}
        self.assertEqual(files, {*programs, f"druidwatch-{VERSION}.tgz", "LIBRARIES.txt", "SHA256SUMS"})
        self.assertTrue(self.release.noted("notes").endswith("\n\n### Added\n\n- `new`\n"))
        self.assertNotIn(self.release.environment["DRUIDWATCH_REGISTRY_PASSWORD"], self.release.noted("calls"))

    def test_the_libraries_of_each_tarball_are_listed(self):
        for arch in ARCHITECTURES:
            self.assertIn(f"linux-{arch}\nlibssl3 openssl=3.0-{arch}\n", (self.release.folder / "LIBRARIES.txt").read_text())

    def test_the_chart_names_the_registry(self):
        with tarfile.open(self.release.folder / f"druidwatch-{VERSION}.tgz") as chart:
            self.assertIn(f'registry: "{REGISTRY}"', chart.extractfile("druidwatch/values.yaml").read().decode())

    def test_a_chart_of_another_version_is_refused(self):
        self.assert_refused(self.release.complete("99.0.0"), "Chart.yaml")

    def test_the_check_needs_no_build_and_no_login(self):
        (self.release.folder / "SHA256SUMS").unlink()
        self.assert_passed(self.release.publish("--check", TAG, DRUIDWATCH_REGISTRY_PASSWORD=""))
        self.assert_refused(self.release.publish(TAG), "scripts/package --all")

    def test_a_tag_that_differs_from_the_version_is_refused(self):
        for arguments in (["v99.0.0"], [VERSION], [f"{TAG}-rc1"], ["--check", "v99.0.0"]):
            self.assert_refused(self.release.publish(*arguments), f"needs the tag {TAG}")

    def test_a_version_that_the_changelog_lacks_is_refused(self):
        (self.release.root / "CHANGELOG.md").write_text("## Unreleased\n\n- new\n")
        self.assert_refused(self.release.publish(TAG), "CHANGELOG.md")

    def test_a_registry_without_a_host_or_a_login_is_refused(self):
        for name, value in (("DRUIDWATCH_REGISTRY", ""), ("DRUIDWATCH_REGISTRY", "team"), ("DRUIDWATCH_REGISTRY_PASSWORD", "")):
            self.assert_refused(self.release.publish(TAG, **{name: value}), name)

    def test_a_changed_file_is_refused(self):
        self.release.image("arm64").write_text("changed")
        self.assert_refused(self.release.publish(TAG), "differ from SHA256SUMS")

    def test_a_file_without_a_checksum_is_refused(self):
        (self.release.folder / "other").touch()
        self.assert_refused(self.release.publish(TAG), "differ from SHA256SUMS")

    def test_a_published_version_is_never_replaced(self):
        self.assert_refused(self.release.publish(TAG, RELEASED=f"v0.0.1\n{TAG}"), "already has")
        self.assert_refused(self.release.publish(TAG, GH_ENDS="1"))

    def test_after_a_failed_push_there_is_no_release(self):
        self.assertEqual(self.release.publish(TAG, PUSH_ENDS="3").returncode, 3)
        self.assertEqual(self.release.noted("created"), "")


if __name__ == "__main__":
    unittest.main()
