#include "cli/arguments/flags.hpp"

#include <algorithm>
#include <array>

namespace druidwatch::cli {
namespace {

constexpr std::uint32_t on() { return 0; }

template <class... More>
constexpr std::uint32_t on(Command command, More... more) {
    return (1U << static_cast<int>(command)) | on(more...);
}

constexpr auto every = ~0U;
constexpr auto watching = on(Command::run, Command::check);
constexpr auto serving = on(Command::run);
constexpr auto asking = on(Command::status, Command::drill, Command::report);
constexpr auto advising = on(Command::ok_to_stop);
constexpr auto planning = on(Command::maintenance);
constexpr auto restarting = on(Command::roll);
constexpr auto of_agent = asking | advising | planning | restarting |
                          on(Command::replay, Command::record, Command::runbook);
constexpr auto searching = watching | on(Command::audit, Command::discover);
constexpr auto completing = on(Command::run, Command::discover);
constexpr auto configured = watching | on(Command::audit, Command::rules);

constexpr std::array commands{
    NamedCommand{
        "run", Command::run,
        "Watches the clusters, sends alerts and serves the status page. The default.",
        "[ADDRESS] [FLAGS]", "http://router:8888 --webhook.url-file=env:WEBHOOK",
        "Asks every node of the configured clusters, sends alerts to Alertmanagers and webhooks, "
        "and serves the "
        "page, metrics and API. Exit status: 0 if you stopped it, 1 if it could not start."},
    NamedCommand{"check", Command::check,
                 "Checks everything once, and ends with an exit status for Nagios.",
                 "[ADDRESS] [FLAGS]", "http://router:8888",
                 "Exit status: 0 every cluster is healthy, 1 warning, 2 critical, 3 something "
                 "could not be checked. A fault counts at once: `check` does not wait for the hold "
                 "of an alert. It uses the severities in `overrides`. A fault in a maintenance "
                 "window is printed, but does not change the exit status.",
                 3},
    NamedCommand{"status", Command::status, "Shows what a running agent knows, as a table.",
                 "[FLAGS]", "--url=http://watch1:19105 --watch",
                 "Exit status: 0 every cluster is healthy, 1 warning, 2 critical, 3 the agent does "
                 "not answer or does not know.",
                 3},
    NamedCommand{"audit", Command::audit,
                 "Compares a cluster with Druid's documentation of high availability.",
                 "[ADDRESS] [FLAGS]", "http://router:8888",
                 "Exit status: 0 all requirements passed, 1 a requirement failed, 3 something "
                 "could not be checked.",
                 3},
    NamedCommand{"discover", Command::discover,
                 "Asks one address, and prints a configuration for its cluster.", "ADDRESS [FLAGS]",
                 "http://router:8888 --cluster.name=production",
                 "It tries the configuration, turns what does not work from this host into "
                 "comments, and ends with the list of what is not watched. Exit status: 0, or 1 if "
                 "no configuration would work."},
    NamedCommand{"drill", Command::drill,
                 "Reports what a running agent detects while you break something.", "[FLAGS]",
                 "--url=http://watch1:19105 --timeout=5m",
                 "It ends when everything is healthy again, at --timeout, or on Ctrl-C. Exit "
                 "status: 0 everything is healthy again, 1 nothing was detected, 2 something is "
                 "still wrong, 3 the agent does not answer.",
                 3},
    NamedCommand{"report", Command::report,
                 "Prints the availability, incidents and failovers of a period.",
                 "[INCIDENT] [FLAGS]", "--from=2026-12 --to=2026-12 --format=markdown",
                 "It asks a running agent. Without --from, the period has 30 days. With the id of "
                 "an incident, it prints the timeline of "
                 "that incident. Exit status: 0, or 1 if the agent gives no report."},
    NamedCommand{
        "replay", Command::replay, "Shows the alerts and events of a past time, from a recording.",
        "[SOURCE] [FLAGS]", "--url=http://watch1:19105 --from=3h",
        "Without SOURCE, it asks the agent at --url, by default for one hour. SOURCE is a file "
        "that `record` has "
        "saved, or the folder `recording` in storage.path. With --config.file, it shows which "
        "alerts would have been different with that configuration. Exit status: 0, or 1 if "
        "the recording can't be read, is damaged, or has nothing of that time."},
    NamedCommand{"record", Command::record,
                 "Exports recorded check results, for example for a bug report.", "[FLAGS]",
                 "--from=2h --to=1h --anonymous --out=outage.recording",
                 "Without --from, it exports one hour. Exit status: 0, or 1 if the agent has no "
                 "recording of that time."},
    NamedCommand{
        "ok-to-stop", Command::ok_to_stop,
        "Says whether nodes may stop now, or in which order all may restart.", "[NODE...] [FLAGS]",
        "--url=http://watch1:19105 --wait=10m broker1:8082",
        "NODE is HOST:PORT as on the page, or the name of a pod. All nodes are judged together. It "
        "asks the clusters of the configuration, or the agent at --url. It is advice, not a lock. "
        "Exit status: 0 yes, 1 not now, 2 no, 3 unknown or a mistake.",
        3},
    NamedCommand{
        "roll", Command::roll, "Restarts a cluster, step by step, with your own program.",
        "[NODE...] [FLAGS] -- PROGRAM [ARGUMENT...]", "--url=http://watch1:19105 -- ./restart-node",
        "For each step, it waits for a yes of `ok-to-stop`, begins a maintenance window, runs "
        "PROGRAM, and waits "
        "until the nodes do their work again. Each program gets the node as its last argument, and "
        "the variables "
        "DRUIDWATCH_NODE, DRUIDWATCH_KIND, DRUIDWATCH_HOST, DRUIDWATCH_POD and DRUIDWATCH_CLUSTER. "
        "Run it on the "
        "agent's host as root, or log in as one of alerting.maintenance_users. Exit status: 0 all "
        "nodes are "
        "restarted, 1 it has stopped, 2 the nodes that are left need you, 3 it has not begun.",
        3},
    NamedCommand{
        "maintenance", Command::maintenance,
        "Begins, lists and ends maintenance windows at a running agent.", "[NODE...] [FLAGS]",
        "broker1:8082 --for=30m --reason=upgrade",
        "The window covers what follows from stopping these nodes, and no second failure. With "
        "only --cluster.name, "
        "it covers every alert of that cluster. Without any of these, the command lists the open "
        "windows. Run it on the agent's host as root, or log in as one of "
        "alerting.maintenance_users. Exit status: 0, or 1 if the agent refuses or does not "
        "answer."},
    NamedCommand{"test-alert", Command::test_alert,
                 "Sends a test alert to each receiver, and resolves it.", "[FLAGS]",
                 "--config.file=druidwatch.yml --severity=critical",
                 "The alert DruidHaTest has the labels of a cluster. It goes to every Alertmanager "
                 "and every webhook of the configuration. Exit status: 0 if all took it, else 1."},
    NamedCommand{"runbook", Command::runbook, "Prints what to do about an alert.", "[NAME] [FLAGS]",
                 "DruidHaNoPrimary --url=http://watch1:19105",
                 "NAME is as `check` prints it, such as role/NoLeader, or the name of an alert. "
                 "With --url, the commands have the cluster's addresses. Without a name, it prints "
                 "the list of all alerts. Exit status: 0, or 1 if there is no such runbook or the "
                 "agent does not give it."},
    NamedCommand{"rules", Command::rules,
                 "Prints rules for Prometheus, or a configuration for Alertmanager.", "[FLAGS]",
                 "--rules.format=alertmanager",
                 "The rules follow the overrides and the failover_budget of the configuration. "
                 "Exit status: 0, or 1 if the configuration has an error."},
    NamedCommand{"version", Command::version, "Prints the version.", "[FLAGS]", ""},
};

constexpr std::array known_flags{
    Flag{"config.file", "FILE",
         "The configuration file. Default /etc/druidwatch/druidwatch.yml. If that file does not "
         "exist, druidwatch watches a Druid quickstart on localhost.",
         configured | on(Command::replay, Command::test_alert) | advising},
    Flag{"config.check", "",
         "Reads the configuration, prints every error in it, and ends with 0 "
         "or 1.",
         configured},
    Flag{"config.syntax-only", "",
         "With --config.check: reads no passwords, certificates or other files that the "
         "configuration names.",
         configured},
    Flag{"config.auto-reload", "",
         "Reloads the configuration within 10 s after its file has changed.", serving},
    Flag{"web.listen-address", "HOST:PORT",
         "The address of the page, metrics and API. You can give this flag several times. Default "
         ":19105, which is port 19105 of every address.",
         watching, true, serving},
    Flag{"web.systemd-socket", "",
         "Uses the sockets of a systemd socket unit instead of --web.listen-address.", watching,
         false, serving},
    Flag{"web.config.file", "FILE",
         "TLS and users of the page, metrics and API, in the format of Prometheus's "
         "exporter-toolkit.",
         watching, false, serving},
    Flag{"web.external-url", "URL", "The URL at which people open this agent. Alerts link to it.",
         watching, false, serving},
    Flag{"web.route-prefix", "PATH",
         "Serves everything below this path. Default: the path of --web.external-url.", watching,
         false, serving},
    Flag{"webhook.url-file", "FILE",
         "Sends alerts to the webhook whose URL is in this file. env:NAME reads the variable NAME.",
         completing | on(Command::test_alert)},
    Flag{"webhook.format", "FORMAT",
         "slack, mattermost, discord, google_chat, teams or alertmanager. Default: the chat that "
         "the URL shows, else alertmanager.",
         completing | on(Command::test_alert)},
    Flag{"metadata.user", "NAME", "The agent's user in the metadata store. Default druidwatch.",
         completing},
    Flag{"metadata.password-file", "FILE",
         "The file with that user's password, or env:NAME. With a login, druidwatch also finds the "
         "standbys and the failover manager.",
         completing},
    Flag{"url", "URL",
         "The agent to ask. Default: the variable DRUIDWATCH_URL, else http://localhost:19105.",
         of_agent},
    Flag{"user", "NAME", "Logs in at the agent, and asks for the password.", of_agent},
    Flag{"http.config.file", "FILE",
         "TLS and login for the agent, with keys of Prometheus's HTTP clients.",
         of_agent | searching},
    Flag{"watch", "", "Updates the table every second, until Ctrl-C.", on(Command::status)},
    Flag{"at", "TIME",
         "Shows what the agent knew at that time, such as 2026-12-23T03:12:00Z, or 30m for half an "
         "hour ago.",
         on(Command::status)},
    Flag{"from", "TIME",
         "The beginning: a month or a day in UTC such as 2026-12 or 2026-12-23, a time such as "
         "2026-12-23T03:12:00Z, or 30m for half an hour ago.",
         on(Command::replay, Command::record, Command::report)},
    Flag{"to", "TIME",
         "The end, written like --from. A month or a day counts in full. Default: now.",
         on(Command::replay, Command::record, Command::report)},
    Flag{"objective", "PERCENT",
         "The availability to compare with, such as 99.9. Default: the cluster's key objective.",
         on(Command::report)},
    Flag{"out", "FILE", "The file to write. Default druidwatch.recording.", on(Command::record)},
    Flag{"anonymous", "",
         "Replaces all names and addresses but those of the clusters, each by the same one "
         "everywhere.",
         on(Command::record)},
    Flag{"timeout", "DURATION",
         "The longest time until the answer. Default: 2 times global.poll_timeout, plus 2s.",
         on(Command::drill, Command::check) | advising},
    Flag{"cluster.name", "NAME", "Only this cluster. Default: all clusters.",
         searching | on(Command::report, Command::test_alert, Command::runbook) | advising |
             planning | restarting},
    Flag{"host", "HOST", "Every process on this host, or on this Kubernetes node.",
         advising | planning | restarting, true},
    Flag{"zone", "NAME", "Every process in this zone.", advising | planning | restarting, true},
    Flag{"alert", "NAME", "Only this alert, such as ReplicationLag.", planning},
    Flag{"for", "DURATION", "How long the window lasts, from now on. At most 7d.",
         planning | restarting},
    Flag{"until-back", "",
         "Ends the window when its nodes have been away and do their work again. Then --for is 1h "
         "by default.",
         planning},
    Flag{"reason", "TEXT", "What people see beside the window. At most 200 characters.",
         planning | restarting},
    Flag{"end", "",
         "Ends the window that the same words have begun. Its id works in the place of NODE.",
         planning},
    Flag{"all", "", "With --end: ends all windows that commands have begun at this agent.",
         planning},
    Flag{"accept-loss", "",
         "Says that the data and the nodes that are missing now are gone on purpose. With several "
         "clusters, add --cluster.name.",
         planning},
    Flag{"remove", "", "The nodes will not come back. The others must have room, and a spare.",
         advising},
    Flag{"wait", "DURATION", "Asks again until the answer is yes, for this time at most.",
         advising | restarting},
    Flag{"accept", "RISK",
         "Accepts a risk: single-copy, single-node, failover, commit-wait, tasks, sticky-balancer "
         "or other-parts.",
         advising | restarting, true},
    Flag{"plan", "", "Prints a safe order for restarting all nodes, or the named ones.", advising},
    Flag{"kind", "KIND",
         "Only the nodes of this kind: historical, worker, broker, router, overlord, master, "
         "zookeeper or metadata.",
         restarting, true},
    Flag{"by-host", "",
         "Each step is a whole host. PROGRAM runs once for it, with the host as its last argument.",
         restarting},
    Flag{"disable-worker", "PROGRAM",
         "Disables a worker before its restart. Without it, the run stops before a busy worker.",
         restarting},
    Flag{"enable-worker", "PROGRAM", "Enables the worker again.", restarting},
    Flag{"switchover", "PROGRAM",
         "Makes another database node the primary. Without it, the run stops before the primary.",
         restarting},
    Flag{"dry-run", "", "Prints the steps, and does nothing.", restarting},
    Flag{"severity", "SEVERITY", "critical, warning or info. Default warning.",
         on(Command::test_alert)},
    Flag{"largest", "",
         "Pads the message for each webhook to the largest size that the agent sends.",
         on(Command::test_alert)},
    Flag{"format", "FORMAT", "text or json. Default text.",
         asking | on(Command::audit, Command::replay) | advising | planning},
    Flag{"rules.format", "FORMAT",
         "What to print: prometheus, alertmanager or kubernetes. Default prometheus.",
         on(Command::rules)},
    Flag{"rules.runbooks", "URL",
         "The URL of your runbooks, such as https://wiki.example/druid. A * in it stands for the "
         "runbook's name. Alerts link to them. Default: the runbooks that the agents serve.",
         on(Command::run, Command::rules)},
    Flag{"log.level", "LEVEL", "debug, info, warn or error. Default info.", every},
    Flag{"log.format", "FORMAT", "logfmt or json. Default logfmt.", every},
    Flag{"version", "", "Prints the version.", every},
    Flag{"help", "", "Prints this help.", every},
};

/// The help of a flag that has another meaning or default for some commands.
struct OwnHelp {
    std::string_view flag;
    std::uint32_t commands;
    std::string_view help;
};

constexpr OwnHelp own_helps[] = {
    {"config.file", on(Command::replay), "Another configuration to compare with the recorded one."},
    {"url", advising,
     "The agent to ask. Without this flag and DRUIDWATCH_URL, the command asks the clusters "
     "itself."},
    {"url", on(Command::runbook), "The agent that fills in the commands."},
    {"http.config.file", searching,
     "TLS and login for Druid at ADDRESS, with keys of Prometheus's HTTP clients."},
    {"timeout", on(Command::drill), "The longest time until the report. Default 10m."},
    {"cluster.name", searching, "The name for the cluster at ADDRESS. Default druid."},
    {"cluster.name", on(Command::test_alert),
     "The cluster whose labels the alert has. Default: the first."},
    {"cluster.name", on(Command::runbook),
     "Fills in the addresses of this cluster. Default: the cluster with the alert."},
    {"cluster.name", restarting, "The cluster. Needed if the agent has several."},
    {"for", restarting, "How long the nodes of one step may take to come back. Default 30m."},
    {"wait", restarting, "How long one step may wait for its yes. Default 2h."},
    {"accept", restarting,
     "Accepts a risk in each step: single-copy, single-node, failover, commit-wait, tasks, "
     "sticky-balancer, other-parts or election."},
    {"format", on(Command::report), "text, markdown or json. Default text."},
};

}  // namespace

std::span<const NamedCommand> named_commands() { return commands; }

std::span<const Flag> all_flags() { return known_flags; }

std::optional<Command> find_command(std::string_view name) {
    const auto found = std::ranges::find(commands, name, &NamedCommand::name);
    return found == commands.end() ? std::nullopt : std::optional(found->command);
}

const NamedCommand& named(Command command) {
    return *std::ranges::find(commands, command, &NamedCommand::command);
}

bool takes_address(Command command) { return (searching & on(command)) != 0; }

std::vector<Flag> flags_of(Command command) {
    std::vector<Flag> of_it;
    std::ranges::copy_if(known_flags, std::back_inserter(of_it),
                         [command](const Flag& flag) { return flag.is_shown_for(command); });
    for (const auto& own : own_helps) {
        if ((own.commands & on(command)) != 0)
            std::ranges::find(of_it, own.flag, &Flag::name)->help = own.help;
    }
    return of_it;
}

}  // namespace druidwatch::cli
