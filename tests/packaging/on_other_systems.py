"""Runs what a release ships, on systems that have nothing else, against real servers: `scripts/test --release packages`."""
import json
import shutil
import subprocess
import unittest
from pathlib import Path

from lab import conda, wait
from lab.agent import Agent, password_file
from lab.cluster import DruidCluster
from lab.gateways import Kdc
from lab.mysql import LONG_TERM, MySQL
from lab.postgresql import PostgreSQL
from lab.tls import Authority
from lab.webhook import Webhook
from packages import ROOT, Machine, run
from test_getting_started import follow_first_steps
from test_hardening import assert_bundle_is_hardened

SOON = 120  # seconds; qemu is slow
CA_FILES = {"2.17": "etc/pki/tls/certs/ca-bundle.crt", "2.28": "etc/ssl/certs/ca-certificates.crt",
            "2.34": "etc/pki/tls/certs/ca-bundle.crt"}
# Since Linux 6.7, a user namespace has its own interpreters. So only this command runs programs for arm64 by qemu.
WITH_QEMU = ["unshare", "--map-root-user", "--mount", "sh", "-ec", """mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
    cat /usr/lib/binfmt.d/qemu-aarch64.conf >/proc/sys/fs/binfmt_misc/register; exec "$@" """, "sh"]


def package(*flags):
    return Path(run(ROOT / "scripts/package", *flags).strip())


class Released(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.tarballs = {arch: package("--tarball", "--arch", arch) for arch in ("amd64", "arm64")}
        cls.cluster = cls.enterClassContext(DruidCluster(historical=True).without_start_delay())
        cls.lab = lab = cls.cluster.lab
        cls.authority = Authority(lab)
        cls.postgresql = PostgreSQL(lab, "with-tls").initialize()
        key = Path(shutil.copy(cls.authority.sign("database").both, cls.postgresql.folder))
        key.chmod(0o600)
        shutil.chown(key, cls.postgresql.data.stat().st_uid)
        cls.postgresql.configure(ssl="on", ssl_cert_file=key, ssl_key_file=key).restart().await_ready()
        cls.mysql = MySQL(lab, "mysql", version=LONG_TERM).initialize()
        cls.kdc = Kdc(lab).start().await_ready()
        cls.guard = cls.kdc.guard(cls.cluster.brokers[0].url).start().await_ready()

    def inside(self, root, arch):
        """A command that runs another one in this read-only root, as a user without rights."""
        for folder in ("proc", "dev", self.lab.root.relative_to("/")):
            (root / folder).mkdir(parents=True, exist_ok=True)
        return [*(WITH_QEMU if arch == "arm64" else []), "bwrap", "--unshare-user", "--uid", "65532", "--gid", "65532", "--die-with-parent",
                "--ro-bind", root, "/", "--bind", "/proc", "/proc", "--dev", "/dev", "--bind", self.lab.root, self.lab.root,
                "--clearenv", "--setenv", "KRB5_CONFIG", self.kdc.file]

    def assert_watches(self, root, arch, program, ca_file):
        (root / ca_file).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(self.authority.pem, root / ca_file)
        (root / "etc/hosts").write_text("127.0.0.1 localhost mysql.lab.test\n")
        (root / "etc/nsswitch.conf").write_text("passwd: sss files\nhosts: myhostname files dns\n")
        self.mysql.query("FLUSH PRIVILEGES")  # so that the server has no cached login

        def store(kind, words):
            return {"name": kind, "metadata_store": {"kind": kind, "nodes": [f"{words} user=druidwatch"],
                                                     "password_file": str(password_file(self.lab.root))}}
        webhook = self.enterContext(Webhook(self.lab, f"webhook-{root.name}"))
        agent = Agent(self.lab, json.dumps({
            "global": {"poll_timeout": "10s"},
            "clusters": [
                {"name": "druid", "zookeeper": {"ensemble": self.cluster.ensemble.connect_string}, "druid": {}},
                store("postgresql", f"host=localhost port={self.postgresql.port} dbname=druid sslmode=verify-full sslrootcert=system"),
                store("mysql", f"host=mysql.lab.test port={self.mysql.port}"),
                {"name": "kerberos", "druid": {"brokers": [f"http://localhost:{self.guard.port}"],
                                               "kerberos": {"principal": "agent", "keytab_file": str(self.kdc.keytab)}}},
                {"name": "dead", "druid": {"brokers": [f"http://localhost:{self.lab.port('nobody')}"]}}],
            "alerting": {"webhooks": [{"url_file": str(password_file(self.lab.root, webhook.url, "webhook.url"))}]},
            "storage": {"path": str(self.lab.folder(f"storage-{root.name}"))},
        }), name=f"agent-{root.name}", binary=program, wrapper=self.inside(root, arch))
        try:
            agent.start().await_ready(SOON)

            def states():
                *whole, kerberos, _ = agent.clusters()
                return [*(one["stands"] for one in whole), *(node["state"] for tier in kerberos["tiers"] for node in tier["nodes"])]
            wait.perhaps(lambda: states() == [True, True, True, "up"], SOON, poll=1)
            self.assertEqual(states(), [True, True, True, "up"], [alert["description"] for alert in agent.alerts()])
            webhook.await_request(lambda request: b"DruidHaNoneServing" in request.body, SOON)
        finally:
            agent.kill()

    def test_the_tarball_needs_nothing_of_the_system(self):
        for arch, platform in (("amd64", "64"), ("arm64", "aarch64")):
            self.assertLess(self.tarballs[arch].stat().st_size, 30e6)
            folder = self.lab.folder(f"any folder: {arch}")
            run("tar", "xf", self.tarballs[arch], "--strip-components=1", "-C", folder)
            self.assertIn("libssl3", (folder / "NOTICE").read_text())
            assert_bundle_is_hardened(self, folder)
            for glibc, ca_file in CA_FILES.items():
                with self.subTest(arch=arch, glibc=glibc):
                    root = self.lab.folder(f"{arch}-{glibc}")
                    libraries = next(conda.package(f"sysroot_linux-{platform}=={glibc}").glob("*/sysroot/lib64"))
                    shutil.copytree(libraries, root / "lib64", symlinks=True, ignore=shutil.ignore_patterns("*.a", "locale", "gconv"))
                    (root / "lib").symlink_to("lib64")
                    self.assert_watches(root, arch, folder / "bin/druidwatch", ca_file)

    def test_the_image_runs_by_its_own_settings(self):
        for arch in self.tarballs:
            with self.subTest(arch):
                layout, bundle = self.lab.folder(f"layout-{arch}"), self.lab.root / f"bundle-{arch}"
                run("tar", "xf", package("--image", "--arch", arch), "-C", layout)
                run("umoci", "unpack", "--image", f"{layout}:{run('umoci', 'ls', '--layout', layout).strip()}", bundle)
                process, root = json.loads((bundle / "config.json").read_text())["process"], (bundle / "rootfs").rename(bundle / arch)
                self.assertEqual((process["user"]["uid"], (root / "var/lib/druidwatch").stat().st_uid), (65532, 65532))
                self.assertEqual(sorted(file.name for file in root.glob("**/*bin/*")), ["druidwatch", "sh"])
                self.assertIn("druidwatch.yml: ok", run(*self.inside(root, arch), *process["args"], "--config.check"))
                shutil.chown(root / "var/lib/druidwatch", root.stat().st_uid)  # inside, the user of this test is 65532
                script = self.lab.root / "entrypoint"
                script.write_text(f'#!/bin/sh\nkill -0 $$ && exec {process["args"][0]} "$@"\n')
                script.chmod(0o755)
                self.assert_watches(root, arch, script, "etc/ssl/certs/ca-certificates.crt")

    def test_the_first_steps_work_with_real_druid(self):
        follow_first_steps(self, self.lab, self.tarballs["amd64"], self.cluster.routers[0].url)


class FromGit(unittest.TestCase):
    def test_the_debian_package_works_without_its_sources(self):
        clone = ROOT / "build/clone"
        shutil.rmtree(clone, ignore_errors=True)
        run("git", "clone", ROOT.as_uri(), clone)
        deb = Path(run(clone / "scripts/package").strip()).read_bytes()
        shutil.rmtree(clone)
        machine = Machine.of(self)
        subprocess.run(machine.inside("dd", "of=/druidwatch.deb", "status=none"), input=deb, check=True)
        machine.run("dpkg", "--install", "/druidwatch.deb")
        done = subprocess.run(machine.inside("druidwatch", "check"), capture_output=True, text=True)
        self.assertRegex(done.stdout, "^DRUID CRITICAL - quickstart")  # that machine has no Druid


if __name__ == "__main__":
    unittest.main()
