"""Runs scripts/publish with real buildah and helm, and a real registry on loopback: `scripts/test --release packages`.

A stand-in replaces gh.
"""
import json
import re
import socket
import unittest

from lab import conda
from lab.place import Lab
from lab.server import Server
from lab.tls import Authority
from small_release import ARCHITECTURES, TAG, VERSION, SmallRelease

USERS = "publisher:$2b$04$.INw2q6YBXFN4xUUl61WwOV/WvBypZgOSsJ43ZyzxNHCXEW9fJcdC\n"  # the login of SmallRelease, with bcrypt


class Registry(Server):
    """Debian's registry, with TLS and a login."""

    def __init__(self, lab):
        super().__init__(lab, "registry")
        self.port, self.authority = lab.port(self.name), Authority(lab)
        self.address = f"127.0.0.1:{self.port}"

    def prepare(self):
        certificate = self.authority.sign(self.name)
        (self.folder / "users").write_text(USERS)
        (self.folder / "config.yml").write_text(json.dumps({
            "version": "0.1",
            "storage": {"inmemory": {}},
            "auth": {"htpasswd": {"realm": "lab", "path": "users"}},
            "http": {"addr": self.address, "tls": {"certificate": str(certificate.pem), "key": str(certificate.key)}}}))

    def command(self):
        return ["docker-registry", "serve", "config.yml"]

    def ready(self):
        socket.create_connection(("127.0.0.1", self.port)).close()
        return True


class ToRegistry(unittest.TestCase):
    def setUp(self):
        registry = Registry(self.enterContext(Lab())).start().await_ready()
        self.registry = f"{registry.address}/team"
        helm = conda.package("kubernetes-helm==4.2.0") / "bin/helm"
        self.release = SmallRelease(self, self.registry, {"helm": f'exec "{helm}" "$@"'})
        self.release.environment |= {"SSL_CERT_FILE": str(registry.authority.pem), "HOME": str(self.release.root)}
        self.images = {arch: self.make_image(arch) for arch in ARCHITECTURES}
        self.output(self.release.complete())

    def output(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def buildah(self, store, *arguments):
        folder = self.release.root / store
        return self.output(self.release.run("buildah", "--storage-driver=vfs", f"--root={folder}", f"--runroot={folder}.run", *arguments))

    def make_image(self, arch):
        """Returns the ID of the image."""
        (self.release.root / "Containerfile").write_text("FROM scratch\nCOPY CHANGELOG.md /\n")
        image = self.buildah("builder", "build", "--quiet", "--isolation=chroot", "--pull=never", f"--arch={arch}", ".")
        self.buildah("builder", "push", image, f"oci-archive:{self.release.image(arch)}:druidwatch:{VERSION}")
        return image

    def test_a_user_gets_the_image_and_the_chart_that_the_release_names(self):
        self.output(self.release.publish(TAG))
        image, chart = re.findall("`(.+)`", self.release.noted("notes"))[:2]
        user, password = (self.release.environment[f"DRUIDWATCH_REGISTRY_{part}"] for part in ("USER", "PASSWORD"))
        objects = self.output(self.release.run("helm", "template", chart, f"--version={VERSION}", f"--username={user}",
                                               f"--password={password}"))
        tagged = f"{self.registry}/druidwatch:{VERSION}"
        self.assertEqual(set(re.findall(r"image: (\S+)", objects)), {tagged})
        for name in (tagged, image):
            pulled = {arch: self.buildah(arch, "pull", "--quiet", "--policy=always", f"--creds={user}:{password}", f"--arch={arch}", name)
                      for arch in ARCHITECTURES}
            self.assertEqual(pulled, self.images)

    def test_with_a_wrong_password_there_is_no_release(self):
        done = self.release.publish(TAG, DRUIDWATCH_REGISTRY_PASSWORD="wrong")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("invalid username/password", done.stderr)
        self.assertEqual(self.release.noted("created"), "")


if __name__ == "__main__":
    unittest.main()
