"""Measures the agent's CPU time for one question at the endpoint of the metadata store. Each question is a new login."""
import argparse
import json
from pathlib import Path

import contest
from lab import wait
from lab.agent import Agent, password_file
from lab.mariadb import MariaDB
from lab.place import Lab
from lab.postgresql import PostgreSQL
from lab.tls import Authority
from lab.usage import cpu_seconds


def stores_of(lab):
    """For each case: the server, its kind, and how to connect to it."""
    authority = Authority(lab)
    certificate = authority.sign("server")
    certificate.key.chmod(0o644)
    all_cas = lab.root / "all.pem"
    all_cas.write_text(Path("/etc/ssl/certs/ca-certificates.crt").read_text() + authority.pem.read_text())
    postgresql = PostgreSQL(lab, "postgresql").initialize()
    mariadb = MariaDB(lab, "mariadb", {"ssl_cert": certificate.pem, "ssl_key": certificate.key}).initialize()
    with_tls = "sslmode=verify-full sslrootcert="
    return {"PostgreSQL, SCRAM": (postgresql, "postgresql", "dbname=druid"),
            "MariaDB, one CA": (mariadb, "mysql", f"{with_tls}{authority.pem}"),
            "MariaDB, the system's CAs": (mariadb, "mysql", f"{with_tls}{all_cas}")}


def logins(server):
    if isinstance(server, PostgreSQL):
        return int(server.query("SELECT sessions FROM pg_stat_database WHERE datname = 'druid'"))
    return int(server.query("SHOW GLOBAL STATUS LIKE 'Connections'").split()[1])


def milliseconds_per_login(lab, server, kind, words, seconds):
    address = f"host=127.0.0.1 port={server.port} user=druidwatch {words}"
    store = {"kind": kind, "nodes": [address], "endpoint": address, "password_file": str(password_file(lab.root))}
    # With a short interval, the agent's other work counts little.
    agent = Agent(lab, json.dumps({"global": {"poll": {"database_endpoint": "250ms"}},
                                   "clusters": [{"name": "logins", "metadata_store": store}]})).start().await_ready()
    logins_before, cpu_before = logins(server), cpu_seconds(agent)
    wait.let_pass(seconds)
    cost = 1000 * (cpu_seconds(agent) - cpu_before) / (logins(server) - logins_before)
    assert agent.clusters()[0]["stands"], "the agent does not log in"
    agent.kill()
    return cost


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=20, help="for each case")
    arguments = contest.arguments_of(parser, seconds=2)
    with Lab() as lab:
        costs = {case: milliseconds_per_login(lab, *store, arguments.seconds) for case, store in stores_of(lab).items()}
    for case, cost in costs.items():
        print(f"{case:<26} {cost:5.1f} ms of CPU for each login")
    contest.keep("logins", arguments, cpu_ms_per_login=costs)


if __name__ == "__main__":
    main()
