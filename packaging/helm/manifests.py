"""Writes packaging/kubernetes from the chart: python3 manifests.py [HELM]."""
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
FOLDER = HERE.parent / "kubernetes"


class Manifest(NamedTuple):
    file: str
    templates: list[str]
    about: str
    switch: str = ""  # the value that enables it


MANIFESTS = [
    Manifest("config.yaml", ["configmap"], "What the agents watch. The keys of your Secret `druidwatch` are in /etc/druidwatch-secrets."),
    Manifest("druidwatch.yaml", ["rbac", "services", "statefulset", "poddisruptionbudget"],
             "Two agents. Write the name of your image at `image`."),
    Manifest("monitoring.yaml", ["podmonitor"], "For Prometheus Operator. Add the label by which it selects monitors.", "podMonitor"),
    Manifest("optional/ingress.yaml", ["ingress"], "Publishes the pages, without a login. Fill in your class and hosts.", "ingress"),
    Manifest("optional/network-policy.yaml", ["networkpolicy"], "Only the listed namespaces may reach the agents.", "networkPolicy"),
]


def text_of(manifest: Manifest, helm: str) -> str:
    """It names no namespace, so that `kubectl -n` can choose one."""
    command = [helm, "template", "druidwatch", "druidwatch", "--namespace=any", "--values=manifests-values.yaml"]
    command += [f"--show-only=templates/{name}.yaml" for name in manifest.templates]
    if manifest.switch:
        command.append(f"--set={manifest.switch}.enabled=true")
    rendered = subprocess.run(command, cwd=HERE, check=True, stdout=subprocess.PIPE, text=True).stdout
    objects = re.sub(r'^(# Source: .*| +namespace: "?any"?|)\n|\.any\.svc', "", rendered, flags=re.MULTILINE)
    return f"# {manifest.about}\n# packaging/helm/manifests.py makes this file from the chart. docs/kubernetes.md is the manual.\n{objects}"


if __name__ == "__main__":
    for each in MANIFESTS:
        (FOLDER / each.file).write_text(text_of(each, sys.argv[1] if sys.argv[1:] else "helm"), encoding="utf-8")
