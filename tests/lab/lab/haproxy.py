"""Runs HAProxy in two places. As `Balancer`, it stands before the Brokers and checks their readiness. As `Endpoint`, it is the address
of the database for Druid, and a test moves it from one node to another."""
from . import ask, wait
from .server import Server


HTTP_DEFAULTS = """\
defaults
  mode http
  timeout connect 1s
  timeout client 15s
  timeout server 15s
"""


class HAProxy(Server):
    max_connections = 500

    def __init__(self, lab, name):
        super().__init__(lab, name)
        self.port = lab.port(name)
        self.admin_port = lab.port(name + "-admin")

    def configuration(self):
        raise NotImplementedError

    def prepare(self):
        (self.folder / "haproxy.cfg").write_text(
            f"global\n  maxconn {self.max_connections}\n  stats socket ipv4@127.0.0.1:{self.admin_port} level admin\n" + self.configuration())

    def command(self):
        return ["haproxy", "-db", "-f", self.folder / "haproxy.cfg"]

    def environment(self):
        return {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin"}

    def ready(self):
        return "HAProxy" in self.order("show info")

    def order(self, *commands):
        """Sends commands to the runtime API, and returns its answers."""
        return "".join(ask.talk(self.admin_port, command + "\n") for command in commands)


class Balancer(HAProxy):
    """Spreads HTTP requests over the `backends` that pass the `check`; over all if there is no `check`. A backend is anything with a
    name, a port and perhaps an `ip`. With `tls`, it connects to them by TLS, with the lab's certificate."""

    failed_checks = 2  # after so many, one each second, a backend gets no more requests

    def __init__(self, lab, backends, name="balancer", check="/druid/broker/v1/readiness", tls=None):
        super().__init__(lab, name)
        self.backends, self.check = backends, check
        self.way = f" ssl verify required ca-file {tls.authority.pem} crt {tls.client.both}" if tls else ""
        # Without this, each client of the balancer would cost a Broker a TLS handshake, which takes ten times the CPU time of the answer.
        self.reuse = "  http-reuse always\n" if tls else ""
        self.url = f"http://127.0.0.1:{self.port}"

    def in_rotation(self):
        """The names of the backends that get requests now."""
        rows = [row.split(",") for row in self.order("show stat").splitlines()]
        return [row[1] for row in rows if len(row) > 17 and row[0] == "brokers" and row[17] == "UP"
                and row[1] not in ("FRONTEND", "BACKEND")]

    def fail(self, percent: int) -> None:
        """Makes it answer 502 to this share of the requests, at random."""
        if objection := self.order(f"experimental-mode on; set var proc.failing int({percent})").strip():
            raise RuntimeError(f"{self.name}: {objection}")

    def await_rotation(self):
        wait.for_server(lambda: len(self.in_rotation()) == len(self.backends), "all Brokers are behind the balancer")
        return self

    def configuration(self):
        checked = " check" if self.check else ""
        servers = "".join(f"  server {backend.name} {getattr(backend, 'ip', '127.0.0.1')}:{backend.port}{self.way}{checked}\n"
                          for backend in self.backends)
        check = f"  option httpchk GET {self.check}\n  http-check expect status 200\n" if self.check else ""
        return HTTP_DEFAULTS + f"""\
  option redispatch
  retries 2
listen brokers
  bind 127.0.0.1:{self.port}
  balance roundrobin
  http-request deny deny_status 502 if {{ rand(100),sub(proc.failing) lt 0 }}
{check}{self.reuse}  default-server inter 1s fall {self.failed_checks} rise 2
{servers}"""


class Endpoint(HAProxy):
    """One address for several nodes. It leads to exactly one of them; `point_at` chooses another one."""

    def __init__(self, lab, nodes, name="endpoint"):
        super().__init__(lab, name)
        self.nodes = nodes

    def configuration(self):
        servers = "".join(f"  server {node.name} 127.0.0.1:{node.port}{'' if node is self.nodes[0] else ' disabled'}\n"
                          for node in self.nodes)
        return f"""\
defaults
  mode tcp
  timeout connect 2s
  timeout client 1h
  timeout server 1h
listen database
  bind 127.0.0.1:{self.port}
{servers}"""

    def point_at(self, node):
        """Makes new connections go to `node`, and ends the connections to the others, as when a virtual address moves."""
        for other in self.nodes:
            if other.name != node.name:
                self.order(f"set server database/{other.name} state maint", f"shutdown sessions server database/{other.name}")
        self.order(f"set server database/{node.name} state ready")
        wait.for_server(lambda: self.target() == node.name, f"{self.name} points at {node.name}")
        return self

    def target(self):
        """The name of the node that the address leads to, or None."""
        for row in self.order("show servers state database").splitlines():
            fields = row.split()
            if len(fields) > 5 and fields[1] == "database" and fields[5] == "2":  # operational state: running
                return fields[3]
        return None
