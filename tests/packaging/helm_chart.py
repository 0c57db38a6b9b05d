"""Checks the chart with helm, and its configurations with the agent. `scripts/test --release kubernetes` runs it."""
import functools
import importlib
import json
import os
import re
import runpy
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from lab import conda, pip
from lab.agent import default_binary, password_file
from outside_pod import check_configuration
from packages import ROOT, run
from test_kubernetes import VALIDATOR

sys.path.insert(0, str(pip.package(VALIDATOR)))
yaml = importlib.import_module("yaml")  # it comes with the validator

CHART = ROOT / "packaging/helm/druidwatch"
EVERYTHING = f"--values={CHART}/ci/everything-values.yaml"
EXAMPLES = [f"--values={file}" for file in (CHART / "values.yaml", *sorted(CHART.glob("examples/*.yaml")))]


def helm():
    return conda.package("kubernetes-helm==4.2.0") / "bin/helm"


@functools.cache
def rendered(*flags):
    """The objects of the release `watch` in the namespace `data`. The keys are the kind and the ending of the name: Pod-test."""
    text = run(helm(), "template", "watch", CHART, "--namespace=data", f"--kubeconfig={os.devnull}", *flags)
    objects = filter(None, yaml.safe_load_all(text))
    return {whole["kind"] + whole["metadata"]["name"].removeprefix("watch-druidwatch"): whole for whole in objects}


def agent_pod(*flags):
    return rendered(*flags)["StatefulSet"]["spec"]["template"]["spec"]


def configuration(*flags):
    return rendered(*flags)["ConfigMap"]["data"]["druidwatch.yml"]


class Chart(unittest.TestCase):
    def test_lint_passes(self):
        for values in (EXAMPLES[0], EVERYTHING):
            run(helm(), "lint", "--strict", CHART, values)

    def test_mistakes_in_the_values_are_refused(self):
        for mistake, named in {"replicaCount=2": "replicaCount", "replicas=two": "replicas", "persistence.enable=false": "enable",
                               "prometheusRule.alerts=some": "alerts",
                               "secretMounts[0].name=db": "secretName", "web.externalUrl=https://one.example": "externalUrl",
                               "ingress.enabled=true": "needs ingress.domain",
                               "ingress.enabled=true,ingress.domain=example.com": "needs ingress.className"}.items():
            with self.subTest(mistake), self.assertRaisesRegex(AssertionError, f"(?s)Error: .*{named}"):
                rendered(f"--set={mistake}")

    def test_by_default_nothing_is_published(self):
        self.assertEqual({whole["kind"] for whole in rendered().values()},
                         {"ConfigMap", "Pod", "PodDisruptionBudget", "Role", "RoleBinding", "Service", "ServiceAccount", "StatefulSet"})
        for pod in (agent_pod(), agent_pod("--set=persistence.enabled=false")):
            self.assertNotIn("emptyDir", json.dumps(pod))
        self.assertNotIn("storage", configuration("--set=persistence.enabled=false"))

    def test_a_drain_takes_one_ready_agent_at_a_time(self):
        self.assertEqual(rendered()["PodDisruptionBudget"]["spec"], {"maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow",
                                                                    "selector": rendered()["StatefulSet"]["spec"]["selector"]})
        for flag in ("replicas=1", "podDisruptionBudget.enabled=false"):
            self.assertNotIn("PodDisruptionBudget", rendered(f"--set={flag}"))

    def test_the_rules_leave_out_what_the_agents_send_with_other_labels(self):
        def names(kind, *values):
            rules = rendered("--set=" + ",".join(["prometheusRule.enabled=true", *values]))["PrometheusRule"]["spec"]
            self.assertTrue(all(group["rules"] for group in rules["groups"]))
            return {rule[kind].removeprefix("DruidHa") for group in rules["groups"] for rule in group["rules"] if kind in rule}

        sends = "config.alerting.alertmanagers[0]=http://alertmanager:9093"
        runbooks = " ".join((ROOT / "alerts/runbooks/README.md").read_text().split())
        only_of_prometheus = set(re.findall(r"[A-Z]\w+", re.search(r"Only Prometheus raises (.*?)\.", runbooks)[1]))
        for values in ([sends], [sends, "config.alerting.external_labels.env=production"], [sends, "prometheusRule.alerts=null"]):
            self.assertEqual(names("alert", *values), only_of_prometheus | {"NotificationsFailing"})
        self.assertEqual(names("record", sends), names("record"))
        self.assertIn("NoLeader", names("alert"))
        for values in ([sends, "config.alerting.external_labels.prometheus=monitoring/main"], [sends, "prometheusRule.alerts=all"],
                       ["existingConfig.name=mine", "config=null"], ["config.alerting.webhooks[0].url_file=/chat.url"]):
            self.assertEqual(names("alert", *values), names("alert"), values)

    def test_for_zones_the_agent_may_only_get_nodes(self):
        objects = rendered("--set=rbac.zones=true")
        role, binding = objects["ClusterRole-data"], objects["ClusterRoleBinding-data"]
        self.assertEqual(role["rules"], [{"apiGroups": [""], "resources": ["nodes"], "verbs": ["get"]}])
        self.assertEqual(binding["roleRef"]["name"], role["metadata"]["name"])
        self.assertEqual(binding["subjects"], objects["RoleBinding"]["subjects"])

    def test_peers_and_storage_are_added_to_what_the_user_has_written(self):
        file = yaml.safe_load(configuration(EVERYTHING))
        self.assertEqual(file["storage"], {"path": "/var/lib/druidwatch", "retention": "30d"})
        self.assertEqual(file["alerting"]["peers"],
                         [f"https://watch-druidwatch-{number}.watch-druidwatch-agents.data.svc:19105" for number in range(3)])

    def test_a_new_configuration_is_checked_and_restarts_no_agent(self):
        changed = rendered("--set=config.global.poll_timeout=3s")
        self.assertEqual(changed["StatefulSet"], rendered()["StatefulSet"])
        self.assertIn("poll_timeout: 3s", changed["ConfigMap-check"]["data"]["druidwatch.yml"])
        self.assertEqual(changed["Pod-check"]["spec"]["volumes"][0]["configMap"]["name"], "watch-druidwatch-check")

    def test_a_change_of_storage_restarts_the_agents(self):
        week, month = (rendered(f"--set=config.storage.retention={days}d")["StatefulSet"]["spec"]["template"] for days in (7, 30))
        self.assertNotEqual(week, month)

    def test_the_check_needs_nothing_that_the_release_brings(self):
        pod = rendered(EVERYTHING, "--is-upgrade")["Pod-check"]
        self.assertNotRegex(json.dumps(pod), "druidwatch-web|druidwatch-extra|watcher|initContainers")
        self.assertNotIn("Pod-check", rendered("--set=existingConfig.name=mine", "--is-upgrade"))
        self.assertNotIn("Pod-check", rendered("--set=imagePullSecrets[0].name=images"))  # as Argo CD renders it

    def test_the_usual_values_reach_their_objects(self):
        objects = rendered(EVERYTHING, "--set=namespaceOverride=other,rbac.zones=true,extraManifests=null")
        elsewhere = {name: its for name, whole in objects.items() if (its := whole["metadata"].get("namespace", "other")) != "other"}
        self.assertEqual(elsewhere, {"PrometheusRule": "monitoring"})
        self.assertNotRegex(json.dumps(objects), r'\.data\.svc|"namespace": "data"')
        self.assertEqual(objects["Service"]["spec"]["type"], "NodePort")
        self.assertEqual(objects["Service"]["spec"]["ports"], [{"name": "http", "port": 80, "targetPort": "http", "nodePort": 30105}])
        self.assertLessEqual({"initContainers", "hostAliases", "dnsConfig"}, set(agent_pod(EVERYTHING)))

    def test_a_copy_of_the_folder_renders(self):
        copy = shutil.copytree(CHART, Path(self.enterContext(tempfile.TemporaryDirectory())) / "druidwatch", symlinks=True)
        self.assertEqual(run(helm(), "template", copy, EVERYTHING), run(helm(), "template", CHART, EVERYTHING))

    def test_all_pods_read_an_existing_secret(self):
        flag = "--set=existingConfig.kind=Secret,existingConfig.name=mine"
        self.assertNotIn("ConfigMap", rendered(flag))
        for pod in (agent_pod(flag), rendered(flag)["Pod-test"]["spec"]):
            self.assertIn({"name": "config", "secret": {"secretName": "mine"}}, pod["volumes"])

    def test_probes_need_no_login(self):
        for probe in ("livenessProbe", "readinessProbe"):
            self.assertIn("httpGet", agent_pod()["containers"][0][probe])
            self.assertIn("tcpSocket", agent_pod(EVERYTHING)["containers"][0][probe])

    def test_rules_and_dashboards_are_those_of_the_program(self):
        objects = rendered(EVERYTHING, "--set=prometheusRule.alerts=all")
        printed = run(default_binary(), "rules", "--rules.format=kubernetes", f"--config.file={ROOT}/packaging/druidwatch.yml")
        self.assertEqual(objects["PrometheusRule"]["spec"], yaml.safe_load(printed)["spec"])
        for file in (ROOT / "dashboards/json").iterdir():
            [text] = objects[f"ConfigMap-dashboard-{file.stem}"]["data"].values()
            self.assertEqual(json.loads(text), json.loads(file.read_text()))

    def test_the_plain_manifests_are_up_to_date(self):
        script = runpy.run_path(str(CHART.parent / "manifests.py"))
        for manifest in script["MANIFESTS"]:
            self.assertEqual((script["FOLDER"] / manifest.file).read_text(), script["text_of"](manifest, helm()),
                             "run packaging/helm/manifests.py")

    def test_the_agent_accepts_each_configuration(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="druidwatch-chart-")))
        password_file(folder, name="password")
        run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=ca", "-keyout", "ca.key", "-out", "ca.crt", cwd=folder)
        for values in (*EXAMPLES, EVERYTHING):
            with self.subTest(Path(values).name):
                mounts = "|".join(mount["mountPath"] for mount in agent_pod(values)["containers"][0]["volumeMounts"])
                check_configuration(re.sub(rf"({mounts})(?=/|\n)", str(folder), configuration(values)), folder)


if __name__ == "__main__":
    unittest.main()
