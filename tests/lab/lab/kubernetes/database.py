"""Real PostgreSQL as three pods. This class stands in for an operator: it promotes, and moves the Service db-rw."""
import subprocess

from .. import wait
from ..postgresql import ROLES, binaries
from . import manifests
from .container import Image
from .control_plane import ControlPlane
from .kubelet import Kubelet
from .pod import Pod

LABELS = {"app.kubernetes.io/name": "postgresql"}
PODS, PORT = 3, 5432

# Only the first start of db-0 makes a primary. Every other start makes a new copy of the primary.
START = r"""
export PATH=$0:$PATH PGDATA=/data/pg
if [ $HOSTNAME = db-0 ] && mkdir /data/begun; then
    initdb -U postgres --no-sync --no-locale -E UTF8 --wal-segsize=1
    printf 'host all,replication postgres all trust\nhost all all all scram-sha-256\n' >$PGDATA/pg_hba.conf
else
    rm -rf $PGDATA
    until pg_basebackup -d "host=db-rw user=postgres application_name=$HOSTNAME" -D $PGDATA -R -c fast --no-sync; do sleep 1; done
fi
postgres -h '*' -k '' -F -B 16MB --dynamic_shared_memory_type=mmap --wal_keep_size=64MB --wal_retrieve_retry_interval=1s &
trap 'kill -INT $!; wait' TERM
wait $!
"""


def query(pod: Pod, statements: str) -> str:
    return subprocess.run([binaries() / "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", pod.seat.host, "-U", "postgres"],
                          input=statements, text=True, capture_output=True, check=True).stdout.strip()


class Database:
    def __init__(self, plane: ControlPlane, kubelet: Kubelet) -> None:
        self.api, self.kubelet = plane.api, kubelet
        kubelet.images["postgresql"] = Image(["bash", "-ec", START, binaries()])
        template = manifests.pod("postgresql", LABELS, PORT, [str(binaries() / "pg_isready"), "-h", "127.0.0.1", "-U", "postgres"])
        plane.create(manifests.stateful_set("db", PODS, template, updateStrategy={"type": "OnDelete"}),
                     manifests.service("db", LABELS, PORT, headless=True), manifests.service("db-rw", {"role": "primary"}, PORT))
        (self.primary,) = kubelet.await_ready("db-0", 1)
        query(self.primary, ROLES)
        self._label("primary")
        kubelet.await_ready("db-", PODS)

    @property
    def standbys(self) -> list[Pod]:
        return [pod for pod in self.kubelet.pods("db-") if pod.name != self.primary.name]

    def _label(self, role: str | None) -> None:
        self.api.send("PATCH", f"pods/{self.primary.name}", {"metadata": {"labels": {"role": role}}})

    def _promote(self) -> None:
        self.primary = max(self.standbys, key=lambda pod: int(query(pod, "SELECT pg_last_wal_receive_lsn() - '0/0'")))
        query(self.primary, "SELECT pg_promote()")
        self._label("primary")

    def fail_over(self) -> None:
        self._label(None)
        self.primary.crash()
        self._promote()

    def update(self) -> None:
        """Replaces each standby, and then the primary with a switchover."""
        for pod in [*self.standbys, self.primary]:
            self.api.send("DELETE", f"pods/{pod.name}")
            wait.for_server(lambda: not pod.container.running, f"{pod.name} has ended")
            if pod is self.primary:
                self._promote()
            self.kubelet.await_ready("db-", PODS)
