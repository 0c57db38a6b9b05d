"""Makes certificates with openssl for one lab, and the TLS settings of ZooKeeper and Druid that use them."""
import ssl
import subprocess
from pathlib import Path


class Certificate:
    """The files of one certificate: `pem` has the certificate, `key` the key, and `both` has both of them, as ZooKeeper needs it."""

    def __init__(self, folder, name):
        self.name = name
        self.pem, self.key, self.both = (Path(folder) / f"{name}.{end}" for end in ("crt", "key", "pem"))


class Authority(Certificate):
    """A certificate authority, which signs certificates for 127.0.0.1 and localhost."""

    def __init__(self, lab, name="authority", days=2):
        self.folder = lab.folder(name)
        super().__init__(self.folder, "authority")
        _openssl("req", "-x509", *_NEW_KEY, "-keyout", self.key, "-out", self.pem, "-days", days, "-subj", f"/CN={name} of the lab",
                 "-addext", "keyUsage=critical,keyCertSign,cRLSign")  # Python 3.13 requires this

    def sign(self, name, days=2, addresses="IP:127.0.0.1,DNS:localhost", age=0):
        """`age`: for how many of its `days` it has been valid already."""
        made = Certificate(self.folder, name)
        request, names = self.folder / f"{name}.csr", self.folder / "names"
        names.write_text(f"subjectAltName={addresses}\nauthorityKeyIdentifier=keyid\n")
        _openssl("req", *_NEW_KEY, "-keyout", made.key, "-out", request, "-subj", f"/CN={name}")
        clock = ("faketime", "-f", f"-{age}d") if age else ()
        _run(*clock, "openssl", "x509", "-req", "-in", request, "-CA", self.pem, "-CAkey", self.key, "-CAcreateserial", "-days", days,
             "-extfile", names, "-out", made.pem)
        made.both.write_text(made.key.read_text() + made.pem.read_text())
        return made


class ZooKeeperTls:
    """The TLS settings of a ZooKeeper member. By default, it has only a port with TLS; if `unified`, one port takes TLS and plain text.
    `client_auth` is need, want or none. The lab itself uses the certificate `client`."""

    def __init__(self, authority, client_auth="need", unified=False):
        self.authority, self.tls_only = authority, not unified
        self.client = authority.sign("client")
        server = authority.sign("server")
        self.settings = {
            "serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory",
            "ssl.keyStore.location": server.both, "ssl.keyStore.type": "PEM",
            "ssl.trustStore.location": authority.pem, "ssl.trustStore.type": "PEM",
            "ssl.clientAuth": client_auth,
            **({"client.portUnification": "true"} if unified else {}),
        }

    def context(self):
        """The context for the lab's own questions; None if the member also takes plain text."""
        return _context(self.authority, self.client) if self.tls_only else None


class DruidTls:
    """The TLS settings of Druid's processes. They only answer clients with a certificate of this authority, and use such certificates
    among themselves. The lab itself uses the certificate `client`."""

    def __init__(self, authority):
        self.authority, self.client = authority, authority.sign("client")
        self.context = _context(authority, self.client)
        own, trusted = authority.folder / "druid.p12", authority.folder / "trusted.p12"
        self.renew()
        # Java trusts an authority only if the file marks it as trusted, and openssl 3.0 can't write that mark.
        _run("keytool", "-importcert", "-noprompt", "-alias", "authority", "-file", authority.pem, "-storetype", "PKCS12",
             "-storepass", _PASSWORD, "-keystore", trusted)
        stores = {"keyStorePath": own, "keyStoreType": "PKCS12", "keyStorePassword": _PASSWORD,
                  "keyManagerPassword": _PASSWORD, "certAlias": "druid",
                  "trustStorePath": trusted, "trustStoreType": "PKCS12", "trustStorePassword": _PASSWORD}
        self.properties = {"druid.enableTlsPort": "true", "druid.server.https.requireClientCertificate": "true",
                           **{f"druid.{side}.https.{name}": value for side in ("server", "client") for name, value in stores.items()}}

    def renew(self, **dates):
        """Writes the key store. A process reads it only when it starts."""
        server = self.authority.sign("druid", **dates)
        _openssl("pkcs12", "-export", "-in", server.pem, "-inkey", server.key, "-name", "druid", "-passout", f"pass:{_PASSWORD}",
                 "-out", self.authority.folder / "druid.p12")

    def section(self):
        """The section `tls` of druidwatch's configuration."""
        return {"ca_file": str(self.authority.pem), "cert_file": str(self.client.pem), "key_file": str(self.client.key)}


def _context(authority, client):
    context = ssl.create_default_context(cafile=authority.pem)
    context.load_cert_chain(client.pem, client.key)
    return context


_NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes")


_PASSWORD = "of the lab"


def _openssl(*words):
    _run("openssl", *words)


def _run(*command):
    subprocess.run([*map(str, command)], check=True, capture_output=True)
