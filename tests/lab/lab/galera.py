"""Runs a Galera cluster: MariaDB servers that all accept writes, as long as most of them see each other."""
import shutil

from . import wait
from .client import Client
from .mariadb import MariaDB
from .place import Lab, in_parallel

PROVIDER = "/usr/lib/galera/libgalera_smm.so"

# By default, a member suspects a silent one after 5 s, and goes on without it after 15 s.
HASTY = "evs.keepalive_period=PT0.5S;evs.inactive_check_period=PT0.5S;evs.suspect_timeout=PT2S;evs.inactive_timeout=PT5S"


class Member(MariaDB):
    """One server of a Galera cluster. Set `begins` before its start if it is the first one, which begins a new cluster."""

    def __init__(self, lab, name, settings=None):
        super().__init__(lab, name, settings)
        self.gcomm, self.ist, self.sst = (lab.port(f"{name}-{what}") for what in ("gcomm", "ist", "sst"))
        self.peers = []
        self.begins = False

    def command(self):
        return [*super().command(), *(["--wsrep-new-cluster"] if self.begins else [])]

    def base_settings(self):
        options = (f"gmcast.listen_addr=tcp://127.0.0.1:{self.gcomm};ist.recv_addr=127.0.0.1:{self.ist};gcache.size=8M;"
                   f"base_port={self.gcomm};pc.recovery=no;{HASTY}")
        return {**super().base_settings(), "innodb_autoinc_lock_mode": 2, "wsrep_on": "ON", "wsrep_provider": PROVIDER,
                "wsrep_cluster_name": "lab", "wsrep_node_name": self.name, "wsrep_node_address": f"127.0.0.1:{self.gcomm}",
                "wsrep_cluster_address": "gcomm://" + ",".join(f"127.0.0.1:{peer.gcomm}" for peer in self.peers),
                "wsrep_provider_options": f'"{options}"', "wsrep_sst_method": "rsync",
                "wsrep_sst_receive_address": f"127.0.0.1:{self.sst}"}

    def status(self, name):
        return self.query(f"SHOW GLOBAL STATUS LIKE 'wsrep_{name}'").partition("\t")[2]

    @property
    def synced(self):
        return self.status("local_state_comment") == "Synced" and self.status("cluster_status") == "Primary"


class Galera:
    kind, words = "mysql", "user=druidwatch"

    def __init__(self, lab, members=3, settings=None, prefix="galera"):
        self.nodes = [Member(lab, f"{prefix}{number}", settings) for number in range(1, members + 1)]
        for node in self.nodes:
            node.peers = self.nodes

    @property
    def first(self):
        return self.nodes[0]

    def start(self):
        """Starts the first member; `await_streaming` starts the others. They get a copy of its data, so that it need not be sent."""
        if not self.first.data.exists():
            self.first.begins = True
            self.first.initialize().terminate()
            for node in self.nodes[1:]:
                shutil.copytree(self.first.data, node.data)
                for path in [node.data, *node.data.rglob("*")] if node.user else []:
                    shutil.chown(path, node.user)
        self._begin(self.first)
        return self

    def _begin(self, node):
        state = node.data / "grastate.dat"
        state.write_text(state.read_text().replace("safe_to_bootstrap: 0", "safe_to_bootstrap: 1"))
        node.begins = True
        node.start().await_ready()
        node.begins = False

    @property
    def voters(self):
        return self.nodes

    def whole(self):
        return all(node.synced and node.status("cluster_size") == str(len(self.voters)) for node in self.nodes)

    def await_streaming(self):
        """Waits until every member is connected and has the data of the others."""
        wait.for_server(self._gather, f"{self.first.name} and its {len(self.nodes) - 1} peers are synced", poll=0.2)
        return self

    def _gather(self):
        """Starts the next voter that does not run, and tells whether the cluster is whole.

        They must join one after the other. Otherwise the primary component may break up during a state transfer. Then the donor logs
        "sst sent called when not SST donor", and stays Donor/Desynced (seen with MariaDB 10.11).
        """
        for node in self.nodes:
            if node.running and not node.synced:
                raise OSError(f"{node.name} is {node.status('local_state_comment')}; the end of its log:\n{node.log_tail()}")
        missing = [voter for voter in self.voters if not voter.running]
        if missing:
            missing[0].start()
        return not missing and self.whole()

    def _begin_anew(self):
        """Ends the whole cluster, and starts its first member."""
        in_parallel([voter.kill for voter in self.voters])
        self._begin(self.first)

    def repair(self):
        for node in self.nodes:
            node.thaw()
        if not any(node.running and self._serves(node) for node in self.nodes):
            self._begin_anew()
        return self.await_streaming()

    @staticmethod
    def _serves(node):
        """Whether the node serves within 10 seconds. Members that were frozen need a moment to find each other again."""
        return wait.perhaps(lambda: node.synced, 10, poll=0.2)


class ArbitratedGalera(Galera):
    """Two members and an arbitrator (garbd). It has a vote, but no data, and clients can't connect to it."""

    def __init__(self, lab: Lab, prefix: str = "galera") -> None:
        super().__init__(lab, 2, prefix=prefix)
        name = f"{prefix}garbd"
        self.arbitrator = Client(lab, name, ["garbd", "--group=lab", f"--address={self.first.base_settings()['wsrep_cluster_address']}",
                                             f"--options=gmcast.listen_addr=tcp://127.0.0.1:{lab.port(name)};{HASTY}"])

    @property
    def voters(self):
        return [*self.nodes, self.arbitrator]
