"""A reload keeps the sessions of the databases whose own settings are the same. A new login may be slow, or refused."""
import unittest

from lab.agent import password_file
from lab.postgresql import PostgreSQL
from lab.standin_druid import StandInDruid
from stage import Agent, Lab, wait, yaml

KNOWN = 5  # seconds until the agent has a session


class Sessions(unittest.TestCase):
    def test_only_a_change_of_its_own_line_closes_a_session(self):
        lab = self.enterContext(Lab(in_memory=True))
        node = PostgreSQL(lab, "pg").initialize()
        druid = StandInDruid(lab, brokers=2).start().await_ready()
        line = f"host=127.0.0.1 port={node.port} dbname=druid user=druidwatch"

        def described(nodes=(line,), brokers=druid.brokers, **store):
            return yaml.dump({"clusters": [{
                "name": "lab", "druid": {"discovery": "static", "coordinators": druid.masters, "brokers": brokers},
                "metadata_store": {"kind": "postgresql", "nodes": list(nodes), "password_file": str(password_file(lab.root)), **store}}]})

        def sessions():
            return set(str(node.query("SELECT string_agg(pid::text, ' ') FROM pg_stat_activity WHERE usename = 'druidwatch' "
                                      "AND backend_start < now() - interval '500 ms'")).split())

        def await_next_answer():
            def answered_at():
                (tier,) = (one for one in agent.clusters()[0]["tiers"] if one["tier"] == "metadata")
                return [one["last_answer_at"] for one in tier["nodes"] if one["node"] == node.address]
            for _ in range(2):
                before = answered_at()
                wait.until(lambda before=before: answered_at() != before, KNOWN, "the database answers again")

        agent = Agent(lab, described()).start().await_ready()
        await_next_answer()
        first = sessions()
        self.assertEqual(len(first), 1)
        other = line.replace(str(node.port), str(lab.port("nobody")))
        self.assertEqual(agent.reload(described([other, line], druid.brokers[:1], max_lag={"time": "1m"})).status, 200)
        await_next_answer()
        self.assertEqual(sessions(), first)
        self.assertEqual(agent.reload(described([line + " sslmode=disable"])).status, 200)
        wait.until(lambda: len(sessions()) == 1 and sessions() != first, KNOWN, "the agent has another session")


if __name__ == "__main__":
    unittest.main()
