"""Runs what may stand between the agent and a server: proxies, a web server that demands Kerberos, and its KDC."""
import os
import socket
import subprocess

from .place import Lab
from .server import Server

REALM = "LAB.TEST"


class Gateway(Server):
    """A program with one port and one file. In both texts, {port}, {folder} and {file} are replaced."""

    def __init__(self, lab: Lab, name: str, command: str, configuration: str = "", variables: dict[str, str] | None = None) -> None:
        super().__init__(lab, name)
        self.port = lab.port(name)
        self.address = f"127.0.0.1:{self.port}"
        self.file = self.folder / "configuration"
        values = {"port": self.port, "folder": self.folder, "file": self.file}
        self.file.write_text(configuration.format(**values))
        self.words, self.variables = command.format(**values).split(), variables or {}

    def command(self) -> list[str]:
        return self.words

    def environment(self) -> dict[str, str]:
        return self.variables

    def ready(self) -> bool:
        socket.create_connection(("127.0.0.1", self.port)).close()
        return True


class Kdc(Gateway):
    """MIT's KDC, with the principals `agent` and `HTTP/localhost`. `keytab` has the keys of both."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, "kdc", "/usr/sbin/krb5kdc -n", """
[libdefaults]
default_realm = LAB.TEST
dns_lookup_kdc = false
dns_canonicalize_hostname = false
qualify_shortname = ""
[realms]
LAB.TEST = {{
    kdc = 127.0.0.1:{port}
    kdc_listen = 127.0.0.1:{port}
    kdc_tcp_listen = 127.0.0.1:{port}
    database_name = {folder}/principals
    key_stash_file = {folder}/stash
}}
""")
        self.variables = {"KRB5_CONFIG": str(self.file), "KRB5_KDC_PROFILE": str(self.file)}
        self.keytab = self.folder / "keytab"
        for command in ("kdb5_util create -s -P of-the-lab", "kadmin.local addprinc -randkey agent",
                        "kadmin.local addprinc -randkey HTTP/localhost", f"kadmin.local ktadd -k {self.keytab} agent HTTP/localhost"):
            subprocess.run(f"/usr/sbin/{command}".split(), env=os.environ | self.variables, check=True, capture_output=True)
        self.keytab.chmod(0o644)

    def guard(self, url: str) -> Gateway:
        """An Apache that passes requests on to this URL, after a login by SPNEGO."""
        modules = ["mpm_event", "authn_core", "authz_core", "authz_user", "auth_gssapi", "proxy", "proxy_http"]
        loaded = "\n".join(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so" for name in modules)
        return Gateway(self.lab, "apache", "/usr/sbin/apache2 -X -d {folder} -f {file}", loaded + f"""
ServerName localhost
Listen 127.0.0.1:{{port}}
User nobody
Group nogroup
PidFile apache.pid
ErrorLog log
<Location />
    AuthType GSSAPI
    GssapiCredStore keytab:{self.keytab}
    Require user agent@{REALM}
    ProxyPass {url}/
</Location>
""", self.variables)
