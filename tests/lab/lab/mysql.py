"""Runs MySQL: a primary and its replicas, with GTIDs or without. The servers come from conda-forge."""
import functools
import re
import shutil
import subprocess

from . import conda
from .mariadb import REPLICATION_PASSWORD, ROLES, MariaDB, MariaReplication, as_server

OLDEST, LONG_TERM, NEWEST = "8.0.19", "8.4.2", "9.6.0"  # of the versions that conda-forge has

# As docs/databases.md says.
MONITORING = "GRANT REPLICATION CLIENT, PROCESS ON *.* TO druidwatch; GRANT SELECT ON performance_schema.* TO druidwatch;"

# Settings of the lab's MariaDB. performance_schema is on by default in MySQL, and the agent asks it.
NOT_OF_MYSQL = {"gtid_strict_mode", "rpl_semi_sync_slave_enabled", "aria_pagecache_buffer_size", "innodb_log_file_size",
                "performance_schema"}

FIRST_WITH_NEW_WORDS = (8, 0, 23)  # CHANGE REPLICATION SOURCE TO; START REPLICA is from 8.0.22
OLD_WORDS = {r"\bREPLICATION SOURCE\b": "MASTER", r"SOURCE_": "MASTER_", r"\bREPLICA\b": "SLAVE"}


def empty_data(lab, version, program):
    """A folder with system tables. It is made once in a lab for each version, and copied for every server."""
    folder = lab.folder(f"mysql-empty-{version}")
    with lab.making:
        if not (folder / "data" / "mysql").exists():
            if user := as_server():
                shutil.chown(folder, user)
            subprocess.run([program, "--no-defaults", "--initialize-insecure", f"--datadir={folder}/data",
                            *([f"--user={user}"] if user else [])],
                           check=True, stdin=subprocess.DEVNULL, capture_output=True, cwd=folder)
            (folder / "data" / "auto.cnf").unlink()  # it has the server's identity, which must not be copied
    return folder / "data"


class MySQL(MariaDB):
    reads_from = "SOURCE_AUTO_POSITION=1"
    roles = ROLES.replace("GRANT SLAVE MONITOR, PROCESS ON *.* TO druidwatch;", MONITORING)

    def __init__(self, lab, name, settings=None, version=NEWEST):
        super().__init__(lab, name, settings)
        self.version = version
        self.program = conda.package(f"mysql-server=={version}") / "bin" / "mysqld"

    def lay_data(self):
        shutil.copytree(empty_data(self.lab, self.version, self.program), self.data)

    def base_settings(self):
        own = {key: value for key, value in super().base_settings().items() if key not in NOT_OF_MYSQL}
        return {**own, "lc_messages_dir": self.program.parents[1] / "share" / "mysql", "gtid_mode": "ON", "enforce_gtid_consistency": 1,
                # Some versions know only one of these two. Without the prefix loose_, the others would not start.
                "loose_innodb_log_file_size": "4M", "loose_innodb_redo_log_capacity": "8M", "innodb_log_buffer_size": "1M",
                "mysqlx": 0}  # otherwise it also listens on port 33060, on all addresses

    def query(self, statement, layout="-NBr"):
        if tuple(map(int, self.version.split("."))) < FIRST_WITH_NEW_WORDS:
            for new, old in OLD_WORDS.items():
                statement = re.sub(new, old, statement)
        return super().query(statement, layout)

    def follow(self, upstream, connection="", through=None):
        self.kill()
        shutil.rmtree(self.data, ignore_errors=True)
        self.read_only = True
        self.start().await_ready()
        # Without TLS, a replica may send its password only if it has the source's public key (caching_sha2_password).
        self.query(f"CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_PORT={(through or upstream).port}, "
                   f"SOURCE_USER='replica', SOURCE_PASSWORD='{REPLICATION_PASSWORD}', GET_SOURCE_PUBLIC_KEY=1, {self.reads_from}, "
                   "SOURCE_CONNECT_RETRY=1; START REPLICA")
        return self

    def promote(self):
        self.read_only = False
        self.query("STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0")
        return self

    def stop_replication(self, thread="", connection=""):
        self.query(f"STOP REPLICA {thread}")
        return self

    def start_replication(self, thread="", connection=""):
        self.query(f"START REPLICA {thread}")
        return self

    def start_from_all_sources(self):
        self.start_replication()

    def replication(self):
        """What SHOW REPLICA STATUS says, with the names that MariaDB's columns have. There is one connection at most."""
        rows = [line.strip().partition(": ") for line in self.query("SHOW REPLICA STATUS", layout="--vertical").splitlines()]
        told = {key.replace("Replica_", "Slave_").replace("Source_", "Master_"): value for key, _, value in rows}
        return {"": told} if "Slave_IO_Running" in told else {}


class MySQLReplication(MariaReplication):
    server = MySQL

    def __init__(self, lab, replicas=1, settings=None, prefix="mysql", version=NEWEST):
        self.server = functools.partial(self.server, version=version)
        super().__init__(lab, replicas, settings, prefix)

    def _caught_up(self, node):
        return node.query("SELECT @@gtid_executed") == self.first.query("SELECT @@gtid_executed")

    def _astray(self, node):
        return not self._caught_up(node)


class PlainMySQL(MySQL):
    """MySQL without GTIDs, which was the default before 9.5. A replica reads from a position in a log file."""

    reads_from = "SOURCE_LOG_FILE='', SOURCE_LOG_POS=4"

    def base_settings(self):
        return {**super().base_settings(), "gtid_mode": "OFF", "enforce_gtid_consistency": 0}


class PlainMySQLReplication(MySQLReplication):
    server = PlainMySQL

    def _caught_up(self, node):
        written = self.first.query("SHOW BINARY LOG STATUS").split("\t")[1]
        return node.replication()[""]["Exec_Master_Log_Pos"] == written
