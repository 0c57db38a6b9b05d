"""Real ZooKeeper and real Druid as pods, with the labels of Druid's Helm chart."""
from pathlib import Path

from .. import artifacts, class_archives, download
from ..druid import Broker, Historical, Master, Router, shared_properties
from ..zookeeper import ZooKeeper
from . import manifests
from .container import Image
from .control_plane import ControlPlane
from .kubelet import Kubelet

SESSION_SECONDS = 15
TIERS = {Master: (2, 8081, "/status/health"), Broker: (2, 8082, "/druid/broker/v1/readiness"),
         Router: (1, 8888, "/status/health"), Historical: (1, 8083, "/druid/historical/v1/readiness")}  # replicas, port, probe
FRESH_NAMES = ["-Dsun.net.inetaddr.ttl=1", "-Dsun.net.inetaddr.negative.ttl=1"]  # a new pod has a new address
SERVES = ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && grep Mode: <&3"]


def _jars() -> list[Path]:
    return [folder for folder in (artifacts.cache(), download.cache(class_archives.FOLDER)) if folder.exists()]


def _files(folder: Path) -> dict[str, str]:
    """The configuration that a server of the lab has written. Its pods mount a ConfigMap of it at the same path."""
    return {file.name: file.read_text() for file in folder.iterdir() if file.is_file()}


def install_zookeeper(plane: ControlPlane, kubelet: Kubelet) -> None:
    labels = {"app": "zookeeper"}
    servers = {number + 1: f"zookeeper-{number}.zookeeper.druid.svc.cluster.local:2888:3888" for number in range(3)}
    model = ZooKeeper(plane.lab, "zookeeper", servers=servers, settings={"dataDir": "/data", "clientPort": 2181, "clientPortAddress": None})
    model.options = FRESH_NAMES
    model.prepare()
    kubelet.images["zookeeper"] = Image(["sh", "-c", 'expr ${HOSTNAME##*-} + 1 >/data/myid; exec "$@"', "sh", *model.command()], _jars())
    template = manifests.pod("zookeeper", labels, 2181, SERVES, {str(model.folder): {"configMap": {"name": "zookeeper"}}}, spread=True)
    plane.create(manifests.manifest("ConfigMap", "zookeeper", data=_files(model.folder)),
                 manifests.service("zookeeper", labels, 2181, headless=True),
                 manifests.stateful_set("zookeeper", len(servers), template, minReadySeconds=5))


def install_druid(plane: ControlPlane, kubelet: Kubelet) -> None:
    shared = shared_properties(Path("/tmp"), "zookeeper:2181", "db-rw:5432", SESSION_SECONDS * 1000)
    objects = [manifests.service("broker", {"component": "broker"}, 8082)]
    for kind, (replicas, port, probe) in TIERS.items():
        name = str(kind.role)
        model = kind(plane.lab, name, shared, {"druid.plaintextPort": port})
        model.host_options = ["-Ddruid.host=$(POD_IP)", *FRESH_NAMES]
        model.prepare()
        kubelet.images[name] = Image(model.command(), _jars())
        mounts = {str(model.folder): {"configMap": {"name": name}},
                  **{path: {"emptyDir": {}} for path in ("/tmp", f"{model.folder}/tmp", f"{model.folder}/segments")}}
        template = manifests.pod(name, {"app": "druid", "component": name}, port, probe, mounts, spread=kind is Broker)
        workload = manifests.stateful_set if kind is Historical else manifests.deployment
        objects += [manifests.manifest("ConfigMap", name, data=_files(model.folder)), workload(name, replicas, template, minReadySeconds=5)]
    plane.create(*objects)
    for kind, (replicas, _, _) in TIERS.items():
        kubelet.await_ready(str(kind.role), replicas)
