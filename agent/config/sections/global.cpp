#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

/// One key of `poll`. The file sets the normal interval. The interval for times when something
/// looks wrong keeps its default, but it is never longer than the normal one.
Key<Poll> interval_key(std::string name, PollInterval Poll::* member, std::string help) {
    const auto interval = duration(100ms, 1h);
    const auto by_default = Poll{}.*member;
    auto read = [member, by_default, interval](Poll& poll, const Value& value, Problems& problems) {
        if (const auto every = interval.read(value, problems)) {
            poll.*member = {*every, std::min(by_default.fast, *every)};
        }
    };
    auto write = [member, interval](const Poll& poll) -> std::optional<Value> {
        return interval.write((poll.*member).interval);
    };
    return {
        {std::move(name), interval.expected, print_duration(by_default.interval), std::move(help)},
        std::move(read),
        std::move(write)};
}

/// An operator who wants fewer logins at the endpoint also gets fewer at the other nodes.
Key<Poll> database_endpoint_key() {
    auto key =
        interval_key("database_endpoint", &Poll::database_endpoint,
                     "Which database node a new session at `endpoint` reaches. The other nodes get "
                     "a new session after nine such intervals, and at most every 45 s.");
    key.read = [read = key.read](Poll& poll, const Value& value, Problems& problems) {
        read(poll, value, problems);
        const auto every =
            std::max(Poll{}.database_login.interval, 9 * poll.database_endpoint.interval);
        poll.database_login = {every, every};
    };
    return key;
}

Codec<Poll> poll_section() {
    return map_of(Section<Poll>{
        "a map with a duration for each kind of check, such as {master: 1s}",
        {interval_key("zookeeper_session", &Poll::zookeeper_session,
                      "Opens a new session, each time with the next member of the ensemble."),
         interval_key("zookeeper_member", &Poll::zookeeper_member,
                      "Sends ruok and mntr to each member, or srvr if mntr is not allowed."),
         interval_key("database", &Poll::database, "The state of each database node."),
         database_endpoint_key(),
         interval_key("master", &Poll::master, "isLeader for each role of each master."),
         interval_key(
             "master_slow", &Poll::master_slow,
             "The leader that each master names, where it redirects requests, and whether the "
             "leader works."),
         interval_key("duties", &Poll::duties,
                      "The duties of the Coordinator that says that it leads."),
         interval_key(
             "properties", &Poll::properties,
             "Which ZooKeeper and metadata store a process uses, and its session timeout."),
         interval_key("broker", &Poll::broker, "Whether each Broker is ready."),
         interval_key("broker_query", &Poll::broker_query,
                      "SELECT 1 at each Broker, and through each Router and load balancer."),
         interval_key("broker_view", &Poll::broker_view,
                      "sys.servers and the tables at each Broker, and the list of servers at the "
                      "leading Coordinator."),
         interval_key("data_sources", &Poll::data_sources,
                      "The queries of `druid.data_sources` at each Broker, and through each Router "
                      "and load balancer."),
         interval_key("sample_queries", &Poll::sample_queries,
                      "The sample queries through the Brokers, and at each Historical."),
         interval_key("supervisors", &Poll::supervisors,
                      "The leading Overlord's pending tasks, its contact with the workers, its "
                      "list of supervisors, and the status of up to 30 of them."),
         interval_key("historical", &Poll::historical, "Whether each Historical is ready."),
         interval_key("balancer", &Poll::balancer,
                      "Whether a Broker answers through the load balancer that it is ready."),
         interval_key("router", &Poll::router, "The health of each Router."),
         interval_key("router_slow", &Poll::router_slow,
                      "isLeader for both roles, through each Router, and its list of Brokers.")}});
}

/// A duration, or `auto`, which leaves the budget empty.
Key<Global> failover_budget() {
    const auto budget = duration(1s, 24h);
    auto read = [budget](Global& global, const Value& value, Problems& problems) {
        if (value.kind == Value::Kind::scalar && value.text == "auto") {
            global.failover_budget.reset();
        } else {
            global.failover_budget = budget.read(value, problems);
        }
    };
    auto write = [budget](const Global& global) -> std::optional<Value> {
        return global.failover_budget ? budget.write(*global.failover_budget) : scalar("auto");
    };
    return {{"failover_budget", "auto, or " + budget.expected, "auto",
             "How long a failover may take, which is how long a role may have no leader. `auto` "
             "means the session timeout that ZooKeeper grants to Druid plus 5 s, at most 2 min."},
            std::move(read),
            std::move(write)};
}

}  // namespace

Codec<Global> global_section() {
    return map_of(Section<Global>{
        "a map with poll_timeout, failover_budget and poll",
        {key("poll_timeout", &Global::poll_timeout, duration(100ms, 1min),
             "How long an answer may take, with name look-up, connection, TLS and body."),
         failover_budget(),
         key("poll", &Global::poll, poll_section(), "How often each check runs.")}});
}

}  // namespace druidwatch::config
