"""Writes short manifests that pass Pod Security `restricted`."""
from .api import Object

RBAC = "rbac.authorization.k8s.io"


def manifest(kind: str, name: str, version: str = "v1", **fields: object) -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def service(name: str, selector: Object, port: int, headless: bool = False) -> Object:
    manner: Object = {"clusterIP": "None", "publishNotReadyAddresses": True} if headless else {}
    return manifest("Service", name, spec={"selector": selector, "ports": [{"port": port}], **manner})


def rights(kind: str, name: str, **verbs: list[str]) -> list[Object]:
    """Gives a User or a ServiceAccount these verbs, by resource."""
    rules = [{"apiGroups": [""], "resources": [resource], "verbs": allowed} for resource, allowed in verbs.items()]
    return [manifest("Role", name, f"{RBAC}/v1", rules=rules),
            manifest("RoleBinding", name, f"{RBAC}/v1", subjects=[{"kind": kind, "name": name}],
                     roleRef={"apiGroup": RBAC, "kind": "Role", "name": name})]


def pod(image: str, labels: Object, port: int, probe: str | list[str], mounts: Object | None = None, spread: bool = False) -> Object:
    """The template of a pod. `probe` is a path or a command. `mounts` has the source of a volume by its path. Pods that are `spread` have
    a worker each, which they share with those of other tiers."""
    mounts = mounts or {}
    action = {"httpGet": {"path": probe, "port": port}} if isinstance(probe, str) else {"exec": {"command": probe}}
    apart = [{"labelSelector": {"matchLabels": labels}, "topologyKey": "kubernetes.io/hostname"}] if spread else []
    return {"metadata": {"labels": labels}, "spec": {
        "nodeSelector": {"pool": "spread" if spread else "other"},
        "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": apart}},
        "securityContext": {"runAsNonRoot": True, "runAsUser": 1000, "runAsGroup": 1000, "fsGroup": 1000,
                            "seccompProfile": {"type": "RuntimeDefault"}},
        "volumes": [{"name": f"volume-{number}", **source} for number, source in enumerate(mounts.values())],
        "containers": [{
            "name": image, "image": image, "ports": [{"containerPort": port}],
            "env": [{"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}],
            "readinessProbe": {**action, "periodSeconds": 2, "timeoutSeconds": 3, "failureThreshold": 3},
            "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
            "volumeMounts": [{"name": f"volume-{number}", "mountPath": path} for number, path in enumerate(mounts)]}]}}


def deployment(name: str, replicas: int, template: Object, **spec: object) -> Object:
    selector = {"matchLabels": template["metadata"]["labels"]}
    return manifest("Deployment", name, "apps/v1", spec={"replicas": replicas, "selector": selector, "template": template, **spec})


def stateful_set(name: str, replicas: int, template: Object, **spec: object) -> Object:
    """Each of its pods has a claim at /data."""
    template["spec"]["containers"][0]["volumeMounts"].append({"name": "data", "mountPath": "/data"})
    claim = {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
    return deployment(name, replicas, template, serviceName=name, podManagementPolicy="Parallel", volumeClaimTemplates=[claim],
                      **spec) | {"kind": "StatefulSet"}
