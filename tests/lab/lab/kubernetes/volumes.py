"""Makes the folders that pods mount, and keeps those of ConfigMaps up to date."""
import base64
import os
import tempfile
from pathlib import Path

from .api import NAMESPACE, Api, Object


class Volume:
    """A claim's folder is in `claims`, and outlives the pod. All others are in `own`."""

    def __init__(self, api: Api, pod: Object, source: Object, own: Path, claims: Path) -> None:
        self.api, self.source, self.account = api, source, pod["spec"]["serviceAccountName"]
        claim = source.get("persistentVolumeClaim")
        self.folder: Path = claims / claim["claimName"] if claim else own / source["name"]
        self.folder.mkdir(parents=True, exist_ok=True)
        self.group = pod["spec"]["securityContext"].get("fsGroup", 0)
        os.chown(self.folder, 0, self.group)
        self.folder.chmod(0o2777 if "emptyDir" in source else 0o2775)
        self.config_map = source.get("configMap", {}).get("name")
        self.fill()

    def _files(self) -> dict[str, str]:
        if self.config_map:
            return dict(self.api.get(f"configmaps/{self.config_map}")["data"])
        if secret := self.source.get("secret"):
            return {name: base64.b64decode(text).decode() for name, text in self.api.get(f"secrets/{secret['secretName']}")["data"].items()}
        if "projected" in self.source:
            return {**self.api.get("configmaps/kube-root-ca.crt")["data"], "namespace": NAMESPACE, "token": self.api.token_of(self.account)}
        return {}

    def fill(self) -> None:
        """Like a kubelet, it changes no file. It writes a new folder, and replaces the link `..data`."""
        if not (files := self._files()):
            return
        mode = next(part["defaultMode"] for part in self.source.values() if isinstance(part, dict))
        version = Path(tempfile.mkdtemp(prefix="..", dir=self.folder))
        version.chmod(0o2755)
        for name, text in files.items():
            (version / name).write_text(text)
            (version / name).chmod(mode | (0o440 if self.group else 0))
            if not (self.folder / name).is_symlink():
                (self.folder / name).symlink_to(f"..data/{name}")
        (self.folder / "..next").symlink_to(version.name)
        (self.folder / "..next").replace(self.folder / "..data")
