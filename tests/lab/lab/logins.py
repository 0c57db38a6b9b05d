"""Lets a cluster of the lab demand logins, with Druid's extension druid-basic-security."""
import base64
from typing import Any, NamedTuple

from . import ask, wait
from .agent import password_file
from .artifacts import security_jars

API = "/druid-ext/basic-security"
USERS, RIGHTS = f"{API}/authentication/db/basic", f"{API}/authorization/db/basic"
MONITOR = "monitor"
PASSWORD = "lab-login"  # of each user

PROPERTIES = {
    "druid.auth.authenticatorChain": '["basic"]',
    "druid.auth.authenticator.basic.type": "basic",
    "druid.auth.authenticator.basic.initialAdminPassword": PASSWORD,
    "druid.auth.authenticator.basic.initialInternalClientPassword": PASSWORD,
    "druid.auth.authenticator.basic.authorizerName": "basic",
    "druid.auth.authorizers": '["basic"]',
    "druid.auth.authorizer.basic.type": "basic",
    "druid.escalator.type": "basic",
    "druid.escalator.internalClientUsername": "druid_system",
    "druid.escalator.internalClientPassword": PASSWORD,
    "druid.escalator.authorizerName": "basic",
}
POLL_SECONDS = 2  # a standby master learns of new users and rights only by polling; by default, once a minute


class Right(NamedTuple):
    action: str
    type: str
    name: str  # a regular expression


READ_STATE, READ_CONFIG = Right("READ", "STATE", "STATE"), Right("READ", "CONFIG", "CONFIG")
READ_DATA = Right("READ", "DATASOURCE", ".*")
OF_THE_MANUAL = (READ_STATE, READ_CONFIG, READ_DATA)  # docs/druid.md


def login(user: str) -> dict[str, str]:
    """The header of a request of this user."""
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()}


class Logins:
    """The users of a `DruidCluster`. The lab's own requests come from the user `admin`."""

    def __init__(self, cluster: Any) -> None:
        self.cluster = cluster
        self._addresses = [f"127.0.0.1:{server.port}" for server in (*cluster.druids, cluster.balancer)]
        ask.default_headers |= dict.fromkeys(self._addresses, login("admin"))
        self._context = cluster.tls and cluster.tls.context
        jars = security_jars()
        for druid in cluster.druids:
            druid.more_jars = jars
            druid.properties |= PROPERTIES
        for master in cluster.masters:
            master.properties["druid.auth.basic.common.pollingPeriod"] = 1000 * POLL_SECONDS

    def forget(self) -> None:
        """A later lab may get the same ports."""
        for address in self._addresses:
            ask.default_headers.pop(address, None)

    def section(self, user: str = MONITOR) -> dict[str, str]:
        """`basic_auth` for the agent's configuration."""
        return {"username": user, "password_file": str(password_file(self.cluster.root, PASSWORD, "druid.password"))}

    def grant(self, *rights: Right, user: str = MONITOR) -> None:
        """Gives the user exactly these rights. A new user is made with the requests of the manual."""
        if user not in ask.get(f"{self.cluster.leader().url}{USERS}/users", timeout=30, context=self._context).json:
            self._post(f"{USERS}/users/{user}")
            self._post(f"{USERS}/users/{user}/credentials", {"password": PASSWORD})
            for path in (f"users/{user}", f"roles/{user}", f"users/{user}/roles/{user}"):
                self._post(f"{RIGHTS}/{path}")
        self._post(f"{RIGHTS}/roles/{user}/permissions",
                   [{"resource": {"name": right.name, "type": right.type}, "action": right.action} for right in rights])

    def allow(self, *rights: Right, user: str = MONITOR) -> None:
        """Does the same, and waits until each process knows this change and all earlier ones."""
        self.grant(*rights, user=user)
        wait.let_pass(2 * POLL_SECONDS)  # no request shows all rights that a process knows
        expected = [200 if right in rights else 403 for right in (READ_STATE, READ_CONFIG)]
        for druid in self.cluster.druids:
            wait.for_server(lambda: [ask.get(druid.url + path, headers=login(user), context=self._context).status
                                     for path in ("/status", "/status/properties")] == expected, f"{druid.name} knows {user}", poll=0.5)

    def _post(self, path: str, document: object = None) -> None:
        answer = ask.post(self.cluster.leader().url + path, document, timeout=30, context=self._context)
        if answer.status != 200:
            raise RuntimeError(f"{path}: HTTP {answer.status}: {answer.text}")
