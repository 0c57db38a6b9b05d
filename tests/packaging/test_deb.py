"""Installs, runs, upgrades, removes and purges the Debian package on a copy of this machine."""
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from packages import ENVIRONMENT, ROOT, Machine, build, next_version, run

UNIT = "/lib/systemd/system/druidwatch.service"
CONFIGURATION = "/etc/druidwatch/druidwatch.yml"
STANDIN_SYSTEMD = Path(__file__).resolve().parent / "standin_systemd.py"


def setUpModule():
    global PACKAGE
    for tool in ("cpack", "dpkg-shlibdeps", "unshare", "nsenter"):
        if not shutil.which(tool):
            raise unittest.SkipTest(f"there is no {tool}")
    PACKAGE = build()


class Contents(unittest.TestCase):
    def setUp(self):
        self.files = {line.split(None, 5)[5].removeprefix("."): line.split()[0:2]
                      for line in run("dpkg-deb", "--contents", PACKAGE).splitlines()}

    def test_it_has_the_files_for_prometheus_alertmanager_and_grafana(self):
        for file in ("alerts/druidwatch.rules.yml", "alerts/alertmanager.yml", "alerts/alertmanager-short.yml", "alerts/druidwatch.tmpl",
                     "alerts/runbooks/role/NoLeader.md", "dashboards/overview.json", "provisioning/dashboards.yml",
                     "kubernetes/druidwatch.yaml", "kubernetes/monitoring.yaml",
                     "kubernetes/prometheus-rule.yaml"):
            self.assertIn(f"/usr/share/druidwatch/{file}", self.files)

    def test_it_has_the_programs_for_roll(self):
        for program in (ROOT / "packaging/roll").iterdir():
            self.assertEqual(self.files[f"/usr/share/druidwatch/roll/{program.name}"][0], "-rwxr-xr-x")

    def test_it_has_the_man_page_and_the_completions(self):
        for source, target in (("packaging/druidwatch.1", "/usr/share/man/man1/druidwatch.1.gz"),
                               ("packaging/completion/druidwatch.bash", "/usr/share/bash-completion/completions/druidwatch"),
                               ("packaging/completion/_druidwatch", "/usr/share/zsh/vendor-completions/_druidwatch")):
            with self.subTest(source):
                self.assertEqual((ROOT / source).exists(), target in self.files)

    def test_everything_belongs_to_root(self):
        self.assertEqual({owner for _, owner in self.files.values()}, {"root/root"})

    def test_it_depends_on_the_libraries_that_the_program_links(self):
        depends = run("dpkg-deb", "--field", PACKAGE, "Depends")
        for library in ("libc6 (>=", "libpq5 (>=", "libmariadb3 (>=", "libsystemd0", "libzookeeper-st2", "libboost-url1."):
            self.assertIn(library, depends)

    @unittest.skipUnless(shutil.which("lintian"), "there is no lintian")
    def test_lintian_finds_no_error(self):
        done = subprocess.run(["lintian", "--allow-root", "--fail-on=error", PACKAGE], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


class Lifetime(unittest.TestCase):
    def setUp(self):
        self.machine = Machine.of(self)
        folder = tempfile.TemporaryDirectory(prefix="druidwatch-package-")
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        self.install(PACKAGE)

    def install(self, package):
        self.machine.run("dpkg", "--force-confold", "--install", package)

    def read(self, path):
        return self.machine.run("cat", path)

    def exists(self, path):
        return self.machine.shell(f"test -e {path} && echo yes || echo no").strip() == "yes"

    def service(self):
        """Starts the service. Its output is what the service tells systemd."""
        process = subprocess.Popen(self.machine.inside("timeout", "60", "python3", STANDIN_SYSTEMD, UNIT), stdin=subprocess.PIPE,
                                   stdout=subprocess.PIPE, text=True, env=ENVIRONMENT)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.wait)
        self.addCleanup(process.stdin.close)
        return process

    def test_only_the_user_of_the_service_may_read_the_folder_of_the_configuration(self):
        self.assertEqual(self.machine.run("stat", "--format=%U:%G %a", "/etc/druidwatch").strip(), "root:druidwatch 750")
        self.assertEqual(self.machine.run("getent", "passwd", "druidwatch").strip().rpartition(":")[2], "/usr/sbin/nologin")

    def test_the_packaged_configuration_is_valid(self):
        said = self.machine.run("setpriv", "--reuid=druidwatch", "--regid=druidwatch", "--clear-groups", "druidwatch",
                                "--config.check", f"--config.file={CONFIGURATION}")
        self.assertIn("quickstart: 1 ZooKeeper member", said)

    def test_the_service_serves_keeps_history_feeds_the_watchdog_and_stops(self):
        self.machine.shell("echo 'ARGS=\"--web.listen-address=127.0.0.1:19999 --web.external-url=http://watch1:19999\"' "
                           ">/etc/default/druidwatch")
        service = self.service()
        heard = [service.stdout.readline().strip() for _ in range(3)]
        self.assertEqual(heard, ["READY=1", "STATUS=watching; page: http://watch1:19999/", "WATCHDOG=1"])
        self.machine.run("curl", "--silent", "--fail", "http://127.0.0.1:19999/-/healthy")
        service.stdin.close()
        rest = [line.strip() for line in service.stdout if line.strip() != "WATCHDOG=1"]
        self.assertEqual(rest, ["STOPPING=1", "ended with 0"])
        self.assertEqual(self.machine.shell("stat --format='%U %a' /var/lib/druidwatch").strip(), "druidwatch 750")
        self.assertTrue(self.machine.shell("find /var/lib/druidwatch -type f").strip())

    def test_an_upgrade_keeps_a_changed_configuration_and_the_history(self):
        self.machine.shell(f"echo '# mine' >>{CONFIGURATION}; mkdir /var/lib/druidwatch; touch /var/lib/druidwatch/history")
        self.install(next_version(PACKAGE, self.folder))
        self.assertEqual(self.machine.run("dpkg-query", "-W", "-f", "${Version} ${db:Status-Status}", "druidwatch"), "9.0 installed")
        self.assertTrue(self.read(CONFIGURATION).endswith("# mine\n"))
        self.assertTrue(self.read(CONFIGURATION + ".dpkg-dist").endswith("# As version 9.0 has it.\n"))
        self.assertTrue(self.exists("/var/lib/druidwatch/history"))

    def test_an_upgrade_replaces_an_unchanged_configuration(self):
        self.install(next_version(PACKAGE, self.folder))
        self.assertTrue(self.read(CONFIGURATION).endswith("# As version 9.0 has it.\n"))

    def test_a_removal_keeps_configuration_and_history_and_a_purge_deletes_them(self):
        password = "/etc/druidwatch/metadata.password"
        self.machine.shell(f"mkdir /var/lib/druidwatch; touch /var/lib/druidwatch/history {password}")
        self.machine.run("dpkg", "--remove", "druidwatch")
        self.assertFalse(self.exists("/usr/bin/druidwatch") or self.exists(UNIT) or self.exists("/usr/share/druidwatch"))
        self.assertTrue(self.exists(CONFIGURATION) and self.exists(password) and self.exists("/var/lib/druidwatch/history"))
        self.machine.run("dpkg", "--purge", "druidwatch")
        for path in ("/etc/druidwatch", "/etc/default/druidwatch", "/var/lib/druidwatch", "/usr/share/doc/druidwatch"):
            self.assertFalse(self.exists(path), path)


if __name__ == "__main__":
    unittest.main()
