"""The tests of test_writes.py with ZooKeeper."""
from lab import debugger, ok_to_stop, znodes
from lab.disk import StallingDisk
from lab.writer import writing_znodes
from lab.zookeeper import Ensemble
from stage import Lab, extended
from writes_stage import WARNS_WITHIN, WritesStage

AT_RISK = "zookeeper QuorumAtRisk"
SERVER = "org.apache.zookeeper.server"


class ZooKeeper(WritesStage):
    def start_ensemble(self, force_sync="yes"):
        self.lab = self.enterContext(Lab(in_memory=True))
        self.ensemble = Ensemble(self.lab, settings={"forceSync": force_sync, "preAllocSize": 1024})
        for member in self.ensemble.members:
            member.site = StallingDisk(member.folder)
            member.options.append(debugger.java_option(member))
        self.leader = self.ensemble.start().await_ready().await_leader()
        self.follower, other = self.ensemble.followers()
        self.writer = self.enterContext(writing_znodes(other))

    def start(self, force_sync="yes"):
        self.start_ensemble(force_sync)
        self.watch_ensemble()

    def watch_ensemble(self):
        self.watch(self.lab, zookeeper={"ensemble": [member.address for member in self.ensemble.members]})

    def test_a_leader_with_a_hanging_disk_warns_and_no_follower_may_stop(self):
        self.start()
        self.expect_about_stop(ok_to_stop.YES, self.follower)
        self.begin()
        self.leader.site.stall()
        self.expect_warning(f"zookeeper LogStalled {self.leader.address}", "log", also=[AT_RISK])
        for answer in self.expect_about_stop(ok_to_stop.NOT_NOW, self.follower):
            self.assertIn(self.leader.address, answer)
        self.leader.site.recover()
        self.expect_recovery()
        self.expect_about_stop(ok_to_stop.YES, self.follower)

    @extended
    def test_disks_that_need_more_than_a_second_warn(self):
        self.start()
        for member in self.ensemble.members:
            member.site.slow_down(1200)
        self.expect_warning(f"zookeeper RequestsBacklogged {self.leader.address}",
                            also=[f"zookeeper RequestsBacklogged {member.address}" for member in self.ensemble.members])

    @extended
    def test_a_member_with_other_data_warns(self):
        """The member loses its snapshots and its older log. It still has the newest transactions, so the leader sends no snapshot."""
        self.start_ensemble()
        with znodes.Session(self.leader.port) as session:
            session.create("/old")
        self.writer.await_write()
        files = self.follower.terminate().folder / "data/version-2"
        old_logs = list(files.glob("log.*"))
        self.follower.start().await_ready()
        self.writer.await_write()
        self.watch_ensemble()
        self.follower.terminate()
        for file in [*old_logs, *files.glob("snapshot.*")]:
            file.unlink()
        self.follower.properties["zookeeper.snapshot.trust.empty"] = "true"
        self.follower.restart().await_ready()
        with znodes.Session(self.follower.port) as session:
            self.assertNotIn("old", session.children("/"))
        self.expect_warning(f"zookeeper DataDiffers {self.follower.address}", "data", also=[AT_RISK])

    @extended
    def test_a_stuck_leader_pages_and_is_named(self):
        self.start()
        followers = self.ensemble.followers()
        with debugger.thread_held(self.leader, f"{SERVER}.PrepRequestProcessor.pRequest"):
            self.expect_page("zookeeper QuorumLost")
            description = self.journal.firing()["zookeeper QuorumLost"]["description"]
            self.assertIn(self.leader.address, description)
            self.assertFalse([member for member in followers if member.address in description], description)
        self.expect_recovery()

    @extended
    def test_a_member_that_accepts_nobody_warns(self):
        self.start()
        with debugger.thread_held(self.follower, f"{SERVER}.NIOServerCnxnFactory$AcceptThread.doAccept"):
            self.assertIsNone(self.follower.mode())
            self.expect_warning(f"zookeeper NewConnectionsFail {self.follower.address}", "new", also=[AT_RISK])
        self.expect_recovery()

    @extended
    def test_members_without_fsync_raise_nothing(self):
        self.start(force_sync="no")
        self.expect_silence(WARNS_WITHIN)
        self.assertEqual(self.leader.mntr()["cnt_fsynctime"], "0")
        self.expect_about_stop(ok_to_stop.YES, self.follower)
