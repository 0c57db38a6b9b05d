"""Checks the configuration of a pod on this machine."""
import json

from lab.agent import default_binary
from packages import run

# In the place of the pod's service account. The check asks no server.
KUBECONFIG = {
    "current-context": "test",
    "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "druid"}}],
    "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:1"}}],
    "users": [{"name": "test", "user": {"token": "test"}}],
}


def check_configuration(text, folder):
    """Raises an error if the agent finds a mistake."""
    (folder / "kubeconfig").write_text(json.dumps(KUBECONFIG))
    (folder / "druidwatch.yml").write_text(text)
    run(default_binary().resolve(), "--config.check", f"--config.file={folder}/druidwatch.yml", env={"KUBECONFIG": f"{folder}/kubeconfig"})
