"""Measures how many masters one agent can ask: its CPU time for each probe, whether it asks them in time, and what a scrape costs.

HAProxy imitates the masters, because it answers tens of thousands of requests a second with little CPU time. Each cluster has five
Coordinators and five Overlords, and is healthy: one of each role leads, and the others redirect to it. HAProxy's CPU time is
the floor: it reads and writes the same messages, and does nearly nothing else.
"""
import argparse
import concurrent.futures
import gzip
import json
import re
import time

import contest
import storm
from lab import ask, wait
from lab.agent import Agent
from lab.haproxy import HAProxy
from lab.place import Lab
from lab.usage import anonymous_bytes, cpu_by_thread, cpu_seconds, peak_bytes
from wide_cluster import WideCluster

CLUSTER = 10  # masters in a cluster: five Coordinators and five Overlords
SCRAPE_SECONDS = 5


def addresses(cluster, role):
    """The addresses of five masters. The first one, which ends with 0, leads. `role` is 0 or 1."""
    block = 2 * cluster + role
    return [f"127.{1 + block // 250}.{block % 250}.{master}" for master in range(CLUSTER // 2)]


class Masters(HAProxy):
    """Answers as Druid's masters do. Each address of 127.0.0.0/8 is another master."""

    max_connections = 18000

    def configuration(self):
        def answer(status, text, condition):
            body = f" content-type application/json lf-string '{text}'" if text else ""
            return f"  http-request return status {status}{body} if {condition}\n"

        leader = f"http://%[dst,ipmask(24)]:{self.port}"
        return f"""\
  nbthread 1
  no strict-limits  # it asks for two file descriptors for each connection, and needs one here
  tune.bufsize 4096
defaults
  mode http
  timeout client 1h
  timeout http-keep-alive 1h
  timeout server 1s
  timeout connect 1s
frontend masters
  maxconn {self.max_connections}
  bind 0.0.0.0:{self.port} interface lo backlog {self.max_connections}
  acl leads dst -m end .0
  acl asks_who_leads path_end /isLeader
""" + "".join([
            answer(200, '{"leader":true}', "asks_who_leads leads"),
            answer(404, '{"leader":false}', "asks_who_leads"),
            answer(200, "true", "{ path /status/health }"),
            answer(200, '{"version":"33.0.0"}', "{ path /status }"),
            answer(200, leader, "{ path_end /leader }"),
            answer(200, "{}", "{ path /status/properties } or { path /druid/coordinator/v1/config }"),
            answer(404, "", "{ path /druid/coordinator/v1/duties }"),
            f"  http-request redirect location {leader}%[pathq] code 307 if !leads\n",
            answer(200, "[]", "{ path /druid/coordinator/v1/servers } or { path_end /history }"),
            answer(200, '{"_default":[{"type":"loadForever","tieredReplicants":{"hot":2}}]}', "{ path /druid/coordinator/v1/rules }"),
            answer(200, "{}", "TRUE")])

    def answered(self):
        """How many requests it has answered up to now."""
        rows = [row.split(",") for row in self.order("show stat").splitlines()]
        return int(next(row for row in rows if row[:2] == ["masters", "FRONTEND"])[rows[0].index("req_tot")])


def clusters_of(masters, port):
    """The Coordinators and the Overlords of each cluster, as host:port."""
    return [[[f"{address}:{port}" for address in addresses(number, role)] for role in (0, 1)] for number in range(masters // CLUSTER)]


def configuration_of(masters, port, interval, libcurl=False):
    clusters = contest.describe_clusters(clusters_of(masters, port))
    for cluster in clusters if libcurl else ():
        cluster["druid"]["http_headers"] = {"X-Client": {"values": ["libcurl"]}}
    return json.dumps({"global": {"poll": {"master": interval}}, "clusters": clusters})


def scrape(agent):
    """The compressed metrics, as Prometheus asks for them."""
    return ask.get(agent.url + "/metrics", timeout=10, headers={"Accept-Encoding": "gzip"}).body


def scrape_and_watch_memory(agent: Agent) -> tuple[bytes, int]:
    """The compressed metrics, and the most private memory that the agent had while it wrote them."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        metrics, most = pool.submit(scrape, agent), 0
        while not concurrent.futures.wait([metrics], timeout=0.01).done:
            most = max(most, anonymous_bytes(agent))
        return metrics.result(), max(most, anonymous_bytes(agent))


def missed_rounds(metrics):
    return float(re.search(rb"\ndruidwatch_missed_rounds_total (\S+)", gzip.decompress(metrics))[1])


def measure(masters, interval, settle, seconds, libcurl):
    with Lab() as lab:
        druid = Masters(lab, "masters").start().await_ready()
        agent = Agent(lab, configuration_of(masters, druid.port, f"{interval}s", libcurl)).start().await_ready(60)
        wait.let_pass(settle)  # the agent asks all other questions once soon after its start

        def counters():
            threads = cpu_by_thread(agent)
            asking = threads.pop(str(agent.process.pid))
            return time.monotonic(), asking, sum(threads.values()), cpu_seconds(druid), druid.answered()

        first = scrape(agent)
        scrapes = max(1, seconds // SCRAPE_SECONDS)
        before, most_private = counters(), 0
        for _ in range(scrapes):
            wait.let_pass(seconds / scrapes)
            last, private = scrape_and_watch_memory(agent)
            most_private = max(most_private, private)
        took, asking, serving, floor, answered = (end - begin for begin, end in zip(before, counters(), strict=True))
        cpu = asking + serving
        return {"masters": masters, "probes_per_second": answered / took, "cores": cpu / took, "us_per_probe": cpu / answered * 1e6,
                "times_haproxy": cpu / floor, "ms_per_scrape": serving / scrapes * 1e3, "private_bytes": most_private,
                "missed_rounds": missed_rounds(last) - missed_rounds(first), "peak_bytes": peak_bytes(agent), "alerts": len(agent.alerts())}


def storm_of_masters(masters, settle, seconds):
    """Half of the clusters die, and then one more. Only a critical alert counts."""
    with Lab() as lab:
        half, last, living = (Masters(lab, name).start().await_ready() for name in ("half", "last", "living"))
        servers = [last, *([half, living] * (masters // CLUSTER // 2))[:-1]]
        nodes = {server: clusters_of(masters, server.port) for server in (half, last, living)}
        clusters = contest.describe_clusters([nodes[server][number] for number, server in enumerate(servers)])
        waves = [(dying.kill, [cluster["name"] for cluster, server in zip(clusters, servers, strict=True) if server is dying])
                 for dying in (half, last)]
        return storm.measure(lab, {"clusters": clusters}, waves,
                             lambda labels: labels["severity"] == "critical" and labels["druid_cluster"], settle, seconds)


def storm_of_historicals(historicals, settle, seconds):
    """A third of the Historicals die, and then one more."""
    with Lab() as lab:
        druid = WideCluster(lab, 30, historicals)
        nodes = druid.nodes["historical"]
        waves = [(lambda dying=dying: druid.kill(dying), dying) for dying in (nodes[1::3], nodes[:1])]
        return storm.measure(lab, {"clusters": [druid.described()]}, waves,
                             lambda labels: labels["tier"] == "historical" and labels.get("node"), settle, seconds)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--masters", type=int, nargs="*", default=[100, 1000, 10000])
    parser.add_argument("--interval", type=int, default=1, metavar="SECONDS")
    parser.add_argument("--settle", type=int, default=15, metavar="SECONDS", help="from the start of the agent until it is measured")
    parser.add_argument("--seconds", type=int, default=20, help="how long it is measured")
    parser.add_argument("--libcurl", action="store_true", help="with a header, so that the polls need libcurl")
    parser.add_argument("--storm", type=int, nargs=2, default=[8000, 1000], metavar=("MASTERS", "HISTORICALS"), help="0: no such storm")
    arguments = contest.arguments_of(parser, masters=[100], storm=[40, 0], settle=1, seconds=3)
    print(f"isLeader of every master every {arguments.interval} s, a scrape every {SCRAPE_SECONDS} s")
    rows = [measure(masters, arguments.interval, arguments.settle, arguments.seconds, arguments.libcurl) for masters in arguments.masters]
    for row in rows:
        print(f"  {row['masters']:6} masters  {row['probes_per_second']:6.0f} probes/s  {row['cores']:5.0%} of a core  "
              f"{row['us_per_probe']:4.0f} µs a probe ({row['times_haproxy']:.1f}x HAProxy)  {row['missed_rounds']:.0f} rounds missed\n"
              f"{'':18}{row['ms_per_scrape']:.1f} ms a scrape  {row['private_bytes'] / 1e6:.0f} MB private during it  "
              f"{row['peak_bytes'] / 1e6:.0f} MB at most, with libraries  {row['alerts']} alerts")
    storms = {}
    for what, play, size in zip(("clusters", "Historicals"), (storm_of_masters, storm_of_historicals), arguments.storm, strict=True):
        if size:
            storms[what] = play(size, arguments.settle, 2 * arguments.seconds)
            print(storm.describe(what, storms[what]))
    contest.keep("scale", arguments, rows=rows, storms=storms)


if __name__ == "__main__":
    main()
