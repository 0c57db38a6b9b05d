"""Follows each remedy that docs/zookeeper.md and the alerts name. After it, the agent must know what was unknown before."""
import signal
import unittest

from ensembles import EnsembleStage
from lab import znodes
from lab.agent import password_file
from lab.registration import Registration
from lab.tls import Authority, ZooKeeperTls
from lab.zookeeper import Ensemble
from stage import wait, yaml

TWO_ROUNDS = 20  # seconds for two rounds of questions that are asked every ten seconds
USER, PASSWORD = "druid", "of the lab"
LATCHES = ("/druid/coordinator/_COORDINATOR", "/druid/overlord/_OVERLORD")
ANNOUNCEMENTS = "/druid/internal-discovery"
BELOW_CHROOT = ("base-path", "copied-text")  # two clusters with the same ensemble, by their remedy
# With these settings, a member answers only clients that have logged in with this scheme.
ENFORCED = {"enforce.auth.enabled": "true", "enforce.auth.schemes": "digest"}
BY_SASL = {"authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider", "enforce.auth.enabled": "true",
           "enforce.auth.schemes": "sasl"}
# With this setting, a member accepts only SASL, whatever enforce.auth.schemes says.
ONLY_SASL = {**BY_SASL, "sessionRequireClientSASLAuth": "true", "enforce.auth.schemes": "sasl,digest"}


class Remedies(EnsembleStage):
    @classmethod
    def make(cls, lab):
        """Each ensemble refuses one thing to the agent. Most of them are standalone servers."""
        closed = {"4lw.commands.whitelist": None}
        by_admin = {name: {**closed, "admin.enableServer": "true", "admin.serverAddress": "127.0.0.1", "admin.serverPort": lab.port(name)}
                    for name in ("words-by-admin", "encrypted-words-by-admin")}
        cls.tls = ZooKeeperTls(Authority(lab))
        # Port 8080 of this machine may belong to another program.
        cls.sections = {name: {"find_admin": False} for name in (
            "words", *by_admin, "encrypted", "authenticated", "by-sasl", "only-sasl", "acl", "one-name", *BELOW_CHROOT, "oracle")}
        one_name = Ensemble(lab, 3, "g")
        cls.sections["one-name"]["ensemble"] = [one_name[1].address]
        cls.oracle = lab.folder("oracle") / "answer"
        cls.oracle.write_text("0")  # with 1, each member would lead alone if the other one starts later
        below_chroot = Ensemble(lab, 1, "h")
        return {
            "oracle": Ensemble(lab, 2, "i", settings={"oraclePath": cls.oracle}),
            "one-name": one_name,
            **dict.fromkeys(BELOW_CHROOT, below_chroot),
            "words": Ensemble(lab, 1, "a", settings=closed),
            "words-by-admin": Ensemble(lab, 1, "b", settings=by_admin["words-by-admin"]),
            "encrypted-words-by-admin": Ensemble(lab, 1, "k", settings=by_admin["encrypted-words-by-admin"], tls=cls.tls),
            "encrypted": Ensemble(lab, 1, "c", tls=cls.tls),
            "authenticated": Ensemble(lab, 1, "d", settings=ENFORCED),
            "by-sasl": Ensemble(lab, 1, "e", settings=BY_SASL),
            "only-sasl": Ensemble(lab, 1, "j", settings=ONLY_SASL),
            "acl": Ensemble(lab, 1, "f"),
        }

    @classmethod
    def prepare(cls):
        """Makes Druid's znodes as Druid makes them with druid.zk.service.acl=true. Announces one process below a chroot."""
        with znodes.Session(cls.ensembles["acl"][1].port) as session:
            session.log_in(USER, PASSWORD)
            for path in (*LATCHES, ANNOUNCEMENTS):
                session.create(path, private=True)
        registration = Registration(cls.ensembles["base-path"][1], "/prod/druid")
        cls.addClassCleanup(registration.close)
        registration.announce("coordinator", f"http://127.0.0.1:{cls.lab.port('nobody')}")

    @classmethod
    def configuration(cls):
        clusters = [{"name": name, "zookeeper": cls.watched_as(name, ensemble), **({"druid": {}} if name in BELOW_CHROOT else {})}
                    for name, ensemble in cls.ensembles.items()]
        return yaml.dump({"clusters": clusters})

    @classmethod
    def watched_as(cls, name, ensemble):
        return {**super().watched_as(name, ensemble), **cls.sections[name]}

    def setUp(self):
        """Does not wait until there are no alerts, because standalone servers always raise some."""

    def unknown(self, cluster):
        """What the agent can't watch, by node. A command that ZooKeeper has never allowed is only a gap."""
        (gaps,) = (one["not_watched"] for one in self.agent.clusters() if one["name"] == cluster)
        return {**{node: gap["remedy"] for gap in gaps for node in gap["nodes"] if "4lw" in gap["remedy"]},
                **{node: verdict["text"] for node, verdict in self.verdicts(cluster, "TargetUnknown", "agent").items()
                   if verdict["state"] != "holds"}}

    def follow(self, cluster, *words, restart=None, hangup=False, **section):
        """Waits until druidwatch names the remedy, with these `words`. Then restarts the server with the settings `restart`, and adds
        `section` to druidwatch's own section. After that, nothing may be unknown."""
        def named():
            told = " ".join(self.unknown(cluster).values())
            return told and all(word in told for word in words)

        self.await_or_tell(cluster, named, f"{words} are named")
        server = self.ensembles[cluster][1]
        if restart:
            server.settings.update(restart)
            server.restart().await_ready()
        if section:
            self.sections[cluster].update(section)
            self.agent.reload(self.configuration())
        if hangup:
            self.agent.process.signal_alone(signal.SIGHUP)
        self.await_or_tell(cluster, lambda: self.verdicts(cluster, "TargetUnknown", "agent") and not self.unknown(cluster),
                           "all is known after the remedy")

    def await_or_tell(self, cluster, condition, what):
        try:
            wait.until(condition, TWO_ROUNDS, f"{cluster}: {what}", poll=0.2)
        except wait.NotInTime as late:
            self.fail(f"{late}: {self.unknown(cluster)}")

    def digest(self):
        return {"user": USER, "password_file": str(password_file(self.lab.root, PASSWORD, "zookeeper.password"))}

    def test_words_are_opened_by_the_whitelist(self):
        self.follow("words", "4lw.commands.whitelist", restart={"4lw.commands.whitelist": "srvr,mntr,conf,ruok"})
        server = self.ensembles["words"][1]
        server.settings["4lw.commands.whitelist"] = None
        server.restart().await_ready()
        self.await_or_tell("words", lambda: "only in part" in self.unknown("words").get(server.address, ""), "a lost command is a fault")

    def test_closed_words_are_replaced_by_the_admin_server(self):
        for cluster, settings in (("words-by-admin", {}), ("encrypted-words-by-admin", {"tls": self.tls_section()})):
            with self.subTest(cluster):
                self.sections[cluster].update(settings)
                self.agent.reload(self.configuration())
                port = self.ensembles[cluster][1].settings["admin.serverPort"]
                self.follow(cluster, "4lw.commands.whitelist", admin=[f"http://127.0.0.1:{port}"])

    def tls_section(self):
        return {"ca_file": str(self.tls.authority.pem), "cert_file": str(self.tls.client.pem), "key_file": str(self.tls.client.key)}

    def test_a_tls_port_is_watched_with_the_section_tls(self):
        self.follow("encrypted", "`tls`", tls=self.tls_section())

    def test_enforced_authentication_is_satisfied_by_digest(self):
        self.follow("authenticated", "`digest`", digest=self.digest())

    def test_where_only_sasl_is_taken_the_schemes_get_digest(self):
        self.sections["by-sasl"].update(digest=self.digest())
        self.agent.reload(self.configuration())
        # After a refusal, the agent waits five minutes, or until `systemctl reload`.
        self.follow("by-sasl", "enforce.auth.schemes", restart={"enforce.auth.schemes": "sasl,digest"}, hangup=True)

    def test_where_nothing_but_sasl_is_taken_druidwatch_says_that_it_has_none(self):
        self.sections["only-sasl"].update(digest=self.digest())
        self.agent.reload(self.configuration())
        self.await_or_tell("only-sasl", lambda: "druidwatch does not support SASL" in self.unknown("only-sasl").get("ensemble", ""),
                           "the missing support is named")

    def test_sessions_that_can_not_be_closed_expire_without_a_stack_trace(self):
        log = self.ensembles["only-sasl"][1].log
        def is_quiet():
            before = len(log.read_text())
            wait.let_pass(5)
            lines = log.read_text()[before:]
            return "Expiring session" in lines and "EndOfStreamException" not in lines
        wait.until(is_quiet, 90, "the member logs no stack trace")  # for a minute after its start, the agent asks faster

    def test_nodes_that_only_druid_may_read_are_read_as_druid(self):
        self.follow("acl", "`digest`", digest=self.digest())

    def test_one_name_for_several_members_is_replaced_by_their_own(self):
        members = self.ensembles["one-name"].members
        self.follow("one-name", "2 of its 3 voters", "`ensemble`", ensemble=[member.address for member in members])

    def test_two_voters_with_an_oracle_are_safe_until_one_is_gone(self):
        self.await_verdict("oracle", "EnsembleSizeUnsafe", "", "violated", TWO_ROUNDS)
        self.sections["oracle"]["oracle"] = True
        self.agent.reload(self.configuration())
        for name in ("EnsembleSizeUnsafe", "QuorumAtRisk"):
            self.await_verdict("oracle", name, "", "holds", TWO_ROUNDS)
        self.oracle.write_text("1")  # a leader that has lost its only follower may go on
        wait.for_server(self.ensembles["oracle"].followers, "one of the two follows")[0].kill()
        self.await_verdict("oracle", "QuorumAtRisk", "", "violated", TWO_ROUNDS)
        self.await_verdict("oracle", "QuorumLost", "", "holds", TWO_ROUNDS)

    def test_below_a_chroot_druid_is_found_by_its_whole_path(self):
        remedies = {"base-path": {"base_path": "/prod/druid"},
                    "copied-text": {"ensemble": self.ensembles["copied-text"][1].address + "/prod"}}
        for cluster, remedy in remedies.items():
            with self.subTest(cluster):
                def verdict(cluster=cluster):
                    return self.verdicts(cluster, "NoneFound", "master").get("", {"state": "unknown"})

                wait.until(lambda: verdict()["state"] == "violated", TWO_ROUNDS, "nothing of Druid is found")
                self.assertIn("`base_path`", verdict()["text"])
                self.sections[cluster].update(remedy)
                self.agent.reload(self.configuration())
                wait.until(lambda: self.verdicts(cluster, "NodeDown", "master"), TWO_ROUNDS, "the announced process is known")
                self.assertNotEqual(verdict()["state"], "violated")


if __name__ == "__main__":
    unittest.main()
