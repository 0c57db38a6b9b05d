"""A stand-in for kube-proxy. A new connection to a Service goes to any of its ready pods. Without one, it is refused."""
import subprocess
from collections.abc import Iterator

from .api import NAMESPACE, Api, Object


class Services:
    def __init__(self, api: Api) -> None:
        self.api = api
        self.rules: dict[str, list[str]] = {}  # by EndpointSlice
        api.watch(f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices", self._changed)

    def _changed(self, event: str, endpoints: Object) -> None:
        self.rules[endpoints["metadata"]["name"]] = [] if event == "DELETED" else list(self._rules_for(endpoints))
        table = ["*nat", *(rule for rules in self.rules.values() for rule in rules),
                 "-A POSTROUTING -m conntrack --ctstate DNAT -j MASQUERADE", "COMMIT", ""]
        subprocess.run(["iptables-restore"], input="\n".join(table), text=True, check=True)

    def _rules_for(self, endpoints: Object) -> Iterator[str]:
        name = endpoints["metadata"]["labels"]["kubernetes.io/service-name"]
        ready = [one["addresses"][0] for one in endpoints["endpoints"] or [] if one["conditions"]["ready"]]
        for service in self.api.get(f"services?fieldSelector=metadata.name={name},spec.clusterIP!=None")["items"]:
            for index, address in enumerate(ready):
                yield (f"-A PREROUTING -d {service['spec']['clusterIP']} -m statistic --mode random "
                       f"--probability {1 / (len(ready) - index)} -j DNAT --to-destination {address}")
