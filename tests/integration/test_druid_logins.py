"""Runs the agent and its commands on a real Druid with logins, with exactly the rights that docs/druid.md advises."""
import importlib
import json
import re
import subprocess
import sys
import unittest

from lab import ask, logins, ok_to_stop, pip, wait
from lab.agent import default_binary, password_file
from lab.ingestion import API
from stage import troubles
from with_logins import STREAM, WithLogins

# The checks that need a right, as "tier question".
CHECKS = {"broker sample_search", "broker sample_queries", "broker tables", "broker sys_servers", "historical sample_queries",
          "router brokers", "master properties", "master store_read", "master config", "master duties", "master rules", "master servers",
          "master loadstatus_full", "master supervisors", "master supervisor_status", "master pending_tasks", "master worker_sync"}
ALL_ASKED_SECONDS = 120
GAP = r"Not watched: [^.]*supervisors that Druid hides"

sys.path.append(str(pip.package("PyYAML==6.0.5")))
yaml = importlib.import_module("yaml")


class DruidLogins(WithLogins):
    def answered(self) -> set[str]:
        counts = re.findall(r'^druid_ha_probe_duration_seconds_count\{.*question="(\w+)",tier="(\w+)"\} [1-9]', self.agent.metrics(), re.M)
        return {f"{tier} {question}" for question, tier in counts}

    def unknown(self) -> list[str]:
        return [f"{rule['name']}: {rule['text']}" for rule in self.view()["invariants"] if rule["state"] == "unknown"]

    def refusals(self) -> int:
        counts = re.findall(r'druidwatch_probe_failures_total\{reason="(?:authentication|not_allowed)"\} (\d+)', self.agent.metrics())
        self.assertEqual(len(counts), 2)
        return sum(map(int, counts))

    def await_healthy(self) -> None:
        wait.until(lambda: (view := self.view())["stands"] and view["complete"], ALL_ASKED_SECONDS, "the cluster is healthy", poll=1)

    def test_druid_demands_a_login_and_lists_no_supervisor_to_the_agent(self) -> None:
        url = self.cluster.leader("overlord").url + API
        self.assertEqual(ask.get(url, 30, logins.login("stranger")).status, 401)
        self.assertEqual(ask.get(url, 30, logins.login(logins.MONITOR)).json, [])
        self.assertEqual(ask.get(url, 30).json, [STREAM])

    def test_each_check_is_answered(self) -> None:
        self.start_agent(data_sources=["double"])
        self.await_reading()
        wait.perhaps(lambda: self.answered() >= CHECKS and not self.unknown(), ALL_ASKED_SECONDS, poll=1)
        self.assertEqual((CHECKS - self.answered(), self.unknown()), (set(), []))
        self.await_healthy()
        view = self.view()
        self.assertEqual((self.refusals(), view["refused_questions"]), (0, []))
        self.assertEqual(set(view["parts"].values()), {"proved"})
        self.assertEqual(troubles(self.agent.alerts(state="firing")), [])
        self.assertRegex(view["sentence"], GAP)
        self.assertNotIn("queries", view["sentence"])

    def test_check_and_audit(self) -> None:
        self.start_agent()
        self.await_healthy()
        file = f"--config.file={self.agent.config_file}"
        self.assertRegex(self.output_of("check", file), GAP)
        self.assertIn(" 0 failed, 0 unknown", self.output_of("audit", file))

    def test_discover(self) -> None:
        self.start_agent()
        file = self.cluster.root / "login.yml"
        file.write_text(json.dumps({"basic_auth": self.cluster.logins.section()}))
        found = self.output_of("discover", self.cluster.routers[0].url, f"--http.config.file={file}")
        for expected in (*(master.url for master in self.cluster.masters), f"port={self.cluster.endpoint.port}"):
            self.assertIn(expected, found)
        self.assertNotIn(logins.PASSWORD, found)

    def test_ok_to_stop_sees_segments_and_tasks(self) -> None:
        self.start_agent()
        self.await_healthy()
        first, second = (historical.address for historical in self.cluster.historicals)
        for source in ok_to_stop.sources_of(self.agent):
            ok_to_stop.expect(ok_to_stop.YES, source, self.cluster.brokers[0].address)
            ok_to_stop.expect(ok_to_stop.YES, source, first)
            self.assertIn("12 segments of double", ok_to_stop.expect(ok_to_stop.NO, source, first, second))
            self.assertIn(f"index_kafka_{STREAM}", ok_to_stop.expect(ok_to_stop.NO, source, self.cluster.indexers[0].address))

    def test_a_supervisor_without_a_task_is_found_by_its_data_source(self) -> None:
        self.start_supervisor("double", consumer={"security.protocol": "nonsense"})
        self.start_agent()
        alert = self.agent.await_alert("DruidHaIngestionStopped", ALL_ASKED_SECONDS + 180, node="double")
        self.assertIn("Invalid value nonsense", alert["description"])

    def test_only_write_shows_a_supervisor_without_task_and_segment(self) -> None:
        self.start_supervisor("new", consumer={"security.protocol": "nonsense"})
        self.start_agent()
        self.await_reading()
        self.assertNotIn("new", self.supervisors())
        self.assertRegex(self.view()["sentence"], GAP)
        self.cluster.logins.allow(*logins.OF_THE_MANUAL, logins.Right("WRITE", "DATASOURCE", ".*"))
        wait.until(lambda: "new" in self.supervisors(), 30, "the agent finds the supervisor", poll=1)

    def test_without_read_on_data_sources_ingestion_is_not_watched(self) -> None:
        self.cluster.logins.allow(logins.READ_STATE, logins.READ_CONFIG)
        self.start_agent()
        wait.until(lambda: self.supervisors().get(STREAM) == "not_watched", ALL_ASKED_SECONDS, "Druid refuses the status", poll=1)
        self.await_healthy()
        print(sentence := self.view()["sentence"], flush=True)
        self.assertRegex(sentence, r"Not watched: [^.]*ingestion")
        self.assertEqual(self.view()["parts"]["ingestion"], "not_watched")
        self.assertEqual(troubles(self.agent.alerts(state="firing")), [])
        self.assertRegex(self.output_of("check", f"--config.file={self.agent.config_file}"), r"Not watched: [^.]*ingestion")


class PrintedRemedies(WithLogins):
    """A new user does only what the commands print. The user adds only what no server tells: addresses and a password."""

    def printed(self, *arguments):
        done = subprocess.run([default_binary(), *arguments], capture_output=True, text=True, check=False)
        print(done.stderr, flush=True)
        return done

    def grant(self, remedy):
        for one in map(json.loads, re.findall(r'`({"resource".*?)`', remedy)):
            self.rights.append(logins.Right(one["action"], one["resource"]["type"], one["resource"]["name"]))
        self.cluster.logins.allow(*self.rights)

    def follow(self, remedy, file):
        print(remedy, flush=True)
        code = re.findall("`(.*?)`", remedy)
        if code[0].startswith('{"resource"'):
            self.grant(remedy)
        elif code[0].startswith("CREATE ROLE"):
            self.cluster.replication.first.query(code[0])
            file |= yaml.safe_load(code[1])
            file["metadata_store"]["password_file"] = str(password_file(self.cluster.root, "SECRET", "new.password"))
        elif code[1] == "nodes":
            (given,) = file[code[0]]["nodes"]
            file[code[0]]["nodes"] = [re.sub(r"port=\d+", f"port={node.port}", given) for node in self.cluster.replication.nodes]
        else:
            file[code[0]] |= yaml.safe_load(code[1].replace("URL", self.cluster.balancer.url))

    def test_they_lead_from_no_rights_to_an_empty_list(self):
        self.rights = []
        self.cluster.logins.allow()
        self.cluster.replication.first.query("DROP ROLE druidwatch")
        path = self.cluster.root / "user.yml"
        path.write_text(json.dumps({"basic_auth": self.cluster.logins.section()}))
        discover = "discover", self.cluster.routers[0].url, f"--http.config.file={path}"
        refused = self.printed(*discover)
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.grant(refused.stderr)
        config = yaml.safe_load(self.printed(*discover).stdout)

        def gaps():
            path.write_text(json.dumps(config))
            return json.loads(self.printed("audit", f"--config.file={path}", "--format=json").stdout)["clusters"][0]["not_watched"]

        for _ in range(3):  # a remedy may show the next gap
            for gap in gaps():
                self.follow(gap["remedy"], config["clusters"][0])
        self.assertEqual(gaps(), [])
        self.assertCountEqual(self.rights, logins.OF_THE_MANUAL)
        self.agent = self.cluster.agent(json.dumps(config)).start().await_ready()
        self.await_reading()
        wait.until(lambda: set(self.view()["parts"].values()) == {"proved"}, ALL_ASKED_SECONDS, "each part is proved", poll=1)
        self.assertEqual(self.view()["not_watched"], [])


class HiddenAuthorizer(WithLogins):
    shape = {"zookeepers": 1, "standbys": 0, "masters": 1, "brokers": 1, "router": False}
    properties = {"druid.server.hiddenProperties": '["password","auth"]'}

    def test_the_supervisor_is_found_and_the_gap_is_named(self) -> None:
        self.assertNotIn("druid.auth.authorizers", ask.get(self.cluster.leader().url + "/status/properties", 30).json)
        self.start_agent()
        self.await_reading()
        self.assertRegex(self.view()["sentence"], GAP)


if __name__ == "__main__":
    unittest.main()
