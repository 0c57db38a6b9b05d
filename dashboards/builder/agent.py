"""The agent itself: does it work, does it reach Alertmanager, and what does it cost?"""
from .limits import SNAPSHOT_TOO_OLD_SECONDS
from .model import (Color, Column, Dashboard, Lines, Link, Query, Section, Stat, State, Table,
                    Timeline, Unit)
from .promql import in_range, of_agents, of_cluster, of_druidwatch, over, per_second
from .shared import trend, verdicts
from .states import NONE_IS_BETTER, UP, YES, above

NO_ALERTMANAGER = State(-1, "no Alertmanager", Color.BLUE)


def state() -> Section:
    age = f"time() - {of_agents('druidwatch_snapshot_timestamp_seconds')}"
    missed = in_range(of_agents("druidwatch_missed_rounds_total"))
    refused = over("sum", in_range(of_agents("druidwatch_notification_failures_total")), "instance")
    runs = over("max", of_agents("druidwatch_build_info"), "instance")
    started = over("max", of_druidwatch("process_start_time_seconds"), "instance")
    # An agent that is down exports no druidwatch_build_info: it is found by an older one.
    seen = f"last_over_time({of_agents('druidwatch_build_info')}[$__range])"
    up = f"{of_agents('up')} and on (job, instance) {seen}"
    return Section("", (
        Stat(title="Answers scrapes",
             description="Whether Prometheus reaches the agent. An agent that is down can't report "
                         "it: its Watchdog alert is missing then.",
             queries=(Query(over("min", up, "instance"), "{{instance}}"),),
             unit=Unit.STATE, width=4, states=UP, named=True),
        Stat(title="Age of its results",
             description="Age of the agent's newest results when Prometheus last scraped it. After "
                         "30 s without new results it exports nothing about clusters.",
             queries=(Query(over("max", age, "instance"), "{{instance}}"),), unit=Unit.SECONDS,
             width=4, decimals=0, steps=above(2 * SNAPSHOT_TOO_OLD_SECONDS), named=True),
        Stat(title="Asked everything once", description="Whether the agent has asked all "
             "questions about this cluster since its start. Some invariants need all answers.",
             queries=(Query(over("min", of_cluster("druid_ha_watch_complete"), "instance"),
                            "{{instance}}"),), unit=Unit.STATE, width=4, states=YES, named=True),
        Stat(title="Rounds missed", description="Rounds of questions in this time that could not "
             "start when they were due, because the round before still ran.",
             queries=(Query(f"round({over('sum', missed, 'instance')})", "{{instance}}"),),
             unit=Unit.NUMBER, width=4, steps=NONE_IS_BETTER, named=True),
        Stat(title="Alerts not taken",
             description="Alerts in this time that an Alertmanager did not take. The agent sends "
                         "them again.",
             queries=(Query(f"round({refused}) or {NO_ALERTMANAGER.value} * {runs}",
                            "{{instance}}"),),
             unit=Unit.NUMBER, width=4, states=(NO_ALERTMANAGER,), steps=NONE_IS_BETTER,
             named=True),
        Stat(title="Started", description="When the agent started. Alerts that fire outlast a restart.",
             queries=(Query(f"1000 * {started}", "{{instance}}"),), unit=Unit.SINCE, width=4,
             named=True),
    ))


def agents() -> Section:
    info = over("max", of_agents("druidwatch_agent_info"), "instance", "agent", "external_url")
    build = over("max", of_agents("druidwatch_build_info"), "instance", "version")
    page = Link("Its page", "${__data.fields.Page}")
    return Section("Agents", (
        Table(title="Agents", description="The agents, and the addresses of their pages.",
              queries=(Query(info),), unit=Unit.NUMBER, width=16, height=5,
              columns=(Column("instance", "Instance"), Column("agent", "Agent"),
                       Column("external_url", "Page", link=page))),
        Table(title="Versions", description="Two agents of one cluster should have the same version.",
              queries=(Query(build),), unit=Unit.NUMBER, width=8, height=5,
              columns=(Column("instance", "Instance"), Column("version", "Version"))),
    ))


def questions() -> Section:
    asked = over("sum", per_second(of_agents("druidwatch_probes_total")), "instance")
    failed = over("sum", per_second(of_agents("druidwatch_probe_failures_total")), "reason")
    missed = over("sum", per_second(of_agents("druidwatch_missed_rounds_total")), "instance")
    judged = over("sum", per_second(of_agents("druidwatch_evaluations_total")), "instance")

    def slowest(share: str, *by: str) -> str:
        buckets = per_second(of_cluster("druid_ha_probe_duration_seconds_bucket"))
        return f"histogram_quantile({share}, {over('sum', buckets, 'le', *by)})"

    return Section("Questions", (
        trend("Questions asked", "Questions about all clusters.", asked, "{{instance}}", Unit.PER_SECOND),
        Lines(title="Questions without answer", description="By reason. refused: the node is "
              "down. not_allowed: the node answers, but not this question.",
              queries=(Query(f"{failed} > 0", "{{reason}}"),), unit=Unit.PER_SECOND, stacked=True),
        trend("How long answers take, by kind of node", "99 of 100 answers took no longer than this.",
              slowest("0.99", "tier"), "{{tier}}", Unit.SECONDS),
        trend("How long answers take, by question", "The median.",
              slowest("0.5", "tier", "question"), "{{tier}} {{question}}", Unit.SECONDS),
        trend("Missed rounds", "Rounds that could not start when they were due.", missed, "{{instance}}",
              Unit.PER_SECOND),
        trend("Checks of invariants", "How often they were checked: after a change, and when a hold "
              "ends.", judged, "{{instance}}", Unit.PER_SECOND),
    ))


def telling() -> Section:
    def of(metric: str) -> str:
        return over("sum", per_second(of_agents(metric)), "alertmanager")

    waiting = over("max", of_agents("druidwatch_notifications_waiting"), "alertmanager")
    takes = over("min", of_agents("druidwatch_alertmanager_up"), "alertmanager")
    history = over("min", of_agents("druidwatch_history_up"), "instance")
    recording = over("min", of_agents("druidwatch_recording_up"), "instance")
    written, dropped = (over("sum", per_second(of_agents(f"druidwatch_history_{fate}_total")),
                             "instance") for fate in ("written", "dropped"))
    loaded = over("min", of_agents("druidwatch_config_last_reload_successful"), "instance")
    peers = over("min", of_agents("druidwatch_peer_up"), "instance", "peer")
    ends = over("min", of_agents("druidwatch_certificate_expiry_timestamp_seconds"), "holder")
    return Section("Alertmanager, the other agent, history", (
        Timeline(title="Alertmanagers take alerts", description="Whether each Alertmanager took "
                 "what it was last sent. The agent sends all alerts to each of them.",
                 queries=(Query(takes, "{{alertmanager}}"),), states=YES, height=6),
        trend("Alerts that wait", "Alerts that an Alertmanager has not taken in their present "
              "state.",
              waiting, "{{alertmanager}}", Unit.NUMBER, height=6),
        Lines(title="Alerts sent", description="Taken or not. The agent sends each alert again "
              "every 10 s.", queries=(Query(of("druidwatch_notifications_total"), "{{alertmanager}}"),
                                  Query(of("druidwatch_notification_failures_total"),
                                        "{{alertmanager}}: not taken")), unit=Unit.PER_SECOND),
        Lines(title="History",
              description="Records written and dropped. A full or broken disk stops the history, "
              "but not the checks.",
              queries=(Query(written, "{{instance}}: written"),
                       Query(dropped, "{{instance}}: dropped")), unit=Unit.PER_SECOND),
        Timeline(title="Configuration loaded",
                 description="Whether the agent could use the configuration that it read last. If "
                 "not, it uses the one before: ConfigurationStale.",
                 queries=(Query(loaded, "{{instance}}"),), states=YES, height=6),
        Timeline(title="The other agent answers", description="Empty if no peers are configured. "
                 "After a minute without answer PeerSilent fires.",
                 queries=(Query(peers, "{{instance}} hears {{peer}}"),), states=YES, height=6),
        Timeline(title="History can be written", description="Whether the history and the recording "
                 "of all answers can be written. Empty if no storage is configured.",
                 queries=(Query(history, "{{instance}}: history"), Query(recording, "{{instance}}: recording")),
                 states=YES, height=6),
        trend("Time until a certificate ends", "Of servers outside of the clusters, such as Alertmanager. Empty without TLS.",
              f"{ends} - time()", "{{holder}}", Unit.SECONDS, height=6),
    ))


def cost() -> Section:
    def by_instance(metric: str) -> str:
        return over("max", of_druidwatch(metric), "instance")

    build = of_agents("druidwatch_build_info")
    cpu = f"{per_second(of_agents('process_cpu_seconds_total'))} and on (job, instance) {build}"
    return Section("What it costs", (
        trend("CPU", "Share of one core.", over("sum", cpu, "instance"), "{{instance}}",
              Unit.RATIO),
        trend("Memory", "Resident memory.", by_instance("process_resident_memory_bytes"), "{{instance}}",
              Unit.BYTES),
        Lines(title="Open descriptors", description="About two for each target, and one for each client.",
              queries=(Query(by_instance("process_open_fds"), "{{instance}}"),),
              unit=Unit.NUMBER, decimals=0),
        trend("How long scrapes take", "How long Prometheus needs for a scrape.",
              by_instance("scrape_duration_seconds"), "{{instance}}", Unit.SECONDS),
    ))


AGENT = Dashboard(
    "druidwatch-agent", "Druid HA: the agent itself",
    "Whether the agent works, whether it reaches Alertmanager, and what it costs.",
    (state(), agents(), questions(), telling(), cost(),
     Section("Verdicts", (verdicts("~agent|cluster", 8),))))
