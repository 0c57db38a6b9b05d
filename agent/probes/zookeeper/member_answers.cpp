#include "probes/zookeeper/member_answers.hpp"

#include <optional>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace druidwatch::probes::zookeeper {

using cluster::ListedServer;
using cluster::Membership;
using cluster::ServerMode;
using cluster::ServerState;

// Four-letter words

namespace {

constexpr std::string_view not_serving =
    "This ZooKeeper instance is not currently serving requests";
constexpr std::string_view keeper_not_serving = "This instance is not currently serving requests";
constexpr std::string_view not_whitelisted = " is not executed because it is not in the whitelist.";

}  // namespace

Result<Serving> parse_serving(std::string_view word, std::string_view answer) {
    if (answer.empty()) {
        return std::unexpected(Failure{Reason::closed, {}, {}, "closed without an answer"});
    }
    if (answer.starts_with(not_serving) || answer.starts_with(keeper_not_serving))
        return Serving::no;
    if (answer.starts_with(word) && answer.substr(word.size()).starts_with(not_whitelisted)) {
        return std::unexpected(
            Failure{Reason::not_allowed,
                    std::string(word),
                    {},
                    "not whitelisted: set 4lw.commands.whitelist=srvr,mntr,conf,ruok"});
    }
    return Serving::yes;
}

Result<bool> parse_ruok(std::string_view answer) {
    const auto serving = parse_serving("ruok", answer);
    if (!serving) return std::unexpected(serving.error());
    if (trimmed(answer) != "imok") return std::unexpected(unreadable(answer));
    return true;
}

std::string_view version_number(std::string_view version) {
    constexpr std::size_t longest = 15;  // no release has more: "3.10.12"
    const auto number = version.substr(0, version.find_first_not_of("0123456789."));
    const auto dots = std::ranges::count(number, '.');
    const bool three_numbers =
        dots == 2 && !number.starts_with('.') && !number.ends_with('.') && !number.contains("..");
    return three_numbers && number.size() <= longest ? number : std::string_view{};
}

namespace {

/// Reads the mode of a server: zk_server_state in `mntr`, Mode in `srvr`. Returns nothing for an
/// unknown word.
std::optional<ServerMode> server_mode(std::string_view word) {
    for (const auto mode : {ServerMode::leader, ServerMode::follower, ServerMode::observer,
                            ServerMode::standalone, ServerMode::read_only}) {
        if (word == name_of(mode)) return mode;
    }
    return {};
}

// Reads a figure. With PrometheusMetricsProvider each of them may be a double: "2.0", "1.048576E7".
// Ignores a value that no server can reach, so that sums stay finite.
std::optional<double> figure(std::string_view value, double most = 1e18) {
    const auto number = to_finite(value);
    return number && *number >= 0 && *number <= most ? number : std::nullopt;
}

std::optional<int> count(std::string_view value) {
    const auto number = figure(value, 1e9);
    return number ? std::optional(static_cast<int>(*number)) : std::nullopt;
}

/// A member counts a request only after it has passed it on (submitRequestNow in
/// ZooKeeperServer.java). If the request ends first, the count is -1 for a moment.
std::optional<double> waiting_requests(std::string_view value) {
    return to_finite(value) == -1 ? 0 : figure(value);
}

/// Stores one figure in `state`. It comes from `mntr`, or from the AdminServer's `monitor`. `key`
/// has no `zk_` in front. Ignores figures that the agent does not need, and server_state, which the
/// callers read themselves.
void take_figure(ServerState& state, std::string_view key, std::string_view value) {
    if (key == "version") state.version = version_number(value);
    if (key == "quorum_size") state.quorum_size = count(value);
    if (key == "synced_followers") state.synced_followers = count(value);
    if (key == "synced_non_voting_followers") state.synced_non_voting_followers = count(value);
    if (key == "local_sessions") state.local_sessions = count(value);
    if (key == "outstanding_requests") state.outstanding_requests = waiting_requests(value);
    if (key == "num_alive_connections") state.connections = figure(value);
    if (key == "digest_mismatches_count") state.digest_mismatches = figure(value);
    if (key == "sync_processor_request_queued") state.log_queue.queued = figure(value);
    if (key == "prep_processor_request_queued") state.request_queue.queued = figure(value);
    // The key is sum_x, or x_sum with PrometheusMetricsProvider.
    const auto is = [&](std::string_view part, std::string_view summary) {
        return key.size() == summary.size() + part.size() + 1 && key.contains(summary) &&
               (key.starts_with(part) || key.ends_with(part));
    };
    const auto counts = [&](std::string_view summary) {
        return is("cnt", summary) || is("count", summary);
    };
    // The latency of updates is what a client waits for. avg_latency is the mean since the start of
    // the server, and each ping counts in it as a read of 0 ms (FinalRequestProcessor.java).
    if (is("sum", "updatelatency")) state.latency_sum = figure(value);
    if (counts("updatelatency")) state.latency_count = figure(value);
    // Not fsynctime, which stays at 0 with forceSync=no.
    if (counts("sync_processor_queue_time_ms")) state.log_queue.taken = figure(value);
    if (counts("prep_processor_queue_time_ms")) state.request_queue.taken = figure(value);
}

}  // namespace

Result<ServerState> parse_srvr(std::string_view answer) {
    const auto serving = parse_serving("srvr", answer);
    if (!serving) return std::unexpected(serving.error());
    ServerState state{.told_by = "srvr"};
    if (*serving == Serving::no) return state;
    std::optional<ServerMode> mode;
    for (auto rest = answer; !rest.empty();) {
        const auto entry = split_at_first(take_line(rest), ':');
        if (!entry) continue;
        const auto key = entry->before;
        auto value = trimmed(entry->after);
        if (key == "Zookeeper version") state.version = version_number(value);
        if (key == "Mode") mode = server_mode(value);
        if (key == "Outstanding") state.outstanding_requests = waiting_requests(value);
        if (key == "Connections") state.connections = figure(value);
        if (key == "Zxid" && value.starts_with("0x")) {
            state.zxid = to_integer<std::uint64_t>(value.substr(2), 16);
        }
    }
    if (!mode) return std::unexpected(unreadable(answer));
    state.mode = *mode;
    return state;
}

Result<ServerState> parse_mntr(std::string_view answer) {
    const auto serving = parse_serving("mntr", answer);
    if (!serving) return std::unexpected(serving.error());
    if (*serving == Serving::no) return ServerState{};

    ServerState state;
    std::optional<ServerMode> mode;
    for (auto rest = answer; !rest.empty();) {
        // Splits at the first tab: a value may have tabs in it, a name never has.
        auto entry = split_at_first(take_line(rest), '\t');
        if (!entry || !entry->before.starts_with("zk_")) continue;
        entry->before.remove_prefix(3);
        if (entry->before == "server_state") mode = server_mode(entry->after);
        take_figure(state, entry->before, entry->after);
    }
    if (!mode) return std::unexpected(unreadable(answer));
    state.mode = *mode;
    return state;
}

// The configuration of the ensemble

namespace {

/// Java writes all zeros of an IPv6 address, so the text is not always "::".
bool is_wildcard(std::string_view host) {
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return host.empty() || host == "0.0.0.0" || is_same_host(host, "::");
}

/// Returns host:port for clients. `reported` may be only a port, or its host may be a wildcard.
/// Then the host is taken from the member's own `address`. Empty if neither names a host.
std::string client_of(std::string_view reported, std::string_view address) {
    const auto colon = reported.rfind(':');
    const auto named =
        colon == std::string_view::npos ? std::string_view{} : reported.substr(0, colon);
    const auto port = colon == std::string_view::npos ? reported : reported.substr(colon + 1);
    const auto host = is_wildcard(named) ? cluster::host_of_server(address) : named;
    if (is_wildcard(host)) return {};
    const auto client = parse_endpoint(fmt::format("{}:{}", host, port));
    return client ? excerpt(to_string(*client)) : std::string{};
}

}  // namespace

ListedServer parse_voter(int id, std::string_view line) {
    const auto parts = split_at_first(line, ';').value_or(Split{line, {}});
    ListedServer voter{.id = id};
    auto address = parts.before;
    for (const std::string_view role : {":participant", ":observer"}) {
        if (!address.ends_with(role)) continue;
        address.remove_suffix(role.size());
        voter.participant = role == ":participant";
    }
    voter.address = excerpt(address);
    // The release after 3.9 adds a secure client address: ";client;secure client".
    const auto clients = split_at_first(parts.after, ';').value_or(Split{parts.after, {}});
    const auto plain = trimmed(clients.before);
    voter.client = client_of(plain.empty() ? trimmed(clients.after) : plain, address);
    return voter;
}

namespace {

/// Reads a number of ticks, or the milliseconds of a tick. Returns nothing for a value that no
/// ensemble can have. The product of two such values still fits into the clock's nanoseconds.
std::optional<int> parse_limit(std::string_view figure) {
    constexpr int most = 1'000'000;
    const auto number = to_integer<int>(figure);
    return number && *number > 0 && *number <= most ? number : std::nullopt;
}

std::optional<milliseconds> parse_timeout(std::string_view figure) {
    const auto number = to_integer<int>(figure);
    return number > 0 ? std::optional(milliseconds{*number}) : std::nullopt;
}

ListedServer* find(Membership& membership, int id) {
    const auto found = std::ranges::find(membership.servers, id, &ListedServer::id);
    return found == membership.servers.end() ? nullptr : &*found;
}

// "group.1=1:2:3" lists the members of group 1.
void enter_group(Membership& membership, int group, std::string_view members) {
    while (!members.empty()) {
        const auto part = split_at_first(members, ':').value_or(Split{members, {}});
        members = part.after;
        const auto id = to_integer<int>(part.before);
        if (auto* member = id ? find(membership, *id) : nullptr) member->group = group;
    }
}

void take_numbered(Membership& membership, std::string_view kind, int number,
                   std::string_view value) {
    if (kind == "server") membership.servers.push_back(parse_voter(number, value));
    if (kind == "group") enter_group(membership, number, value);
    if (kind == "weight") {
        if (auto* member = find(membership, number)) member->weight = to_integer<int>(value);
    }
}

void take(Membership& membership, std::string_view key, std::string_view value) {
    if (key == "serverId") {
        membership.server_id = to_integer<int>(value).value_or(Membership::nobody);
    }
    // Ignores a value that no ensemble can have. ZooKeeper's default stays.
    const auto limit = parse_limit(value);
    if (key == "tickTime" && limit) membership.tick_time = milliseconds{*limit};
    if (key == "syncLimit" && limit) membership.sync_limit = *limit;
    if (key == "minSessionTimeout") membership.min_session_timeout = parse_timeout(value);
    if (key == "maxSessionTimeout") membership.max_session_timeout = parse_timeout(value);
    if (key == "version") membership.version = to_integer<std::uint64_t>(value, 16);
    const auto numbered = split_at_first(key, '.');
    const auto number = numbered ? to_integer<int>(numbered->after) : std::optional<int>{};
    if (number) take_numbered(membership, numbered->before, *number, value);
}

Membership parse_lines(std::string_view text) {
    Membership membership;
    while (!text.empty()) {
        const auto entry = split_at_first(take_line(text), '=');
        if (entry) take(membership, entry->before, entry->after);
    }
    return membership;
}

}  // namespace

Result<Membership> parse_conf(std::string_view answer) {
    const auto serving = parse_serving("conf", answer);
    if (!serving) return std::unexpected(serving.error());
    if (*serving == Serving::no) {
        return std::unexpected(Failure{Reason::unavailable, {}, {}, "not serving"});
    }
    auto membership = parse_lines(answer);
    if (membership.server_id == Membership::nobody) return std::unexpected(unreadable(answer));
    return membership;
}

Result<Membership> parse_config_node(std::string_view bytes) {
    auto membership = parse_lines(bytes);
    membership.server_id = Membership::nobody;  // the node belongs to all members
    if (!trimmed(bytes).empty() && membership.servers.empty()) {
        return std::unexpected(unreadable(bytes));
    }
    return membership;
}

// The AdminServer

namespace {

namespace json = boost::json;

/// Returns the JSON object of an answer. If the object has an `error`, returns a failure.
Result<json::object> answer_of(int status, std::string_view body) {
    if (status != 200) return std::unexpected(failure_of_status(status, body));
    auto document = parse_json(body);
    auto* whole = document.if_object();
    if (!whole) return std::unexpected(unreadable(body));
    const auto* complaint = whole->if_contains("error");
    if (complaint && complaint->is_string()) {
        const std::string_view said = complaint->get_string();
        return std::unexpected(Failure{Reason::unavailable, {}, {}, excerpt(said)});
    }
    return std::move(*whole);
}

/// Writes a value as `mntr` would.
std::string mntr_text(const json::value& value) {
    return value.is_string() ? std::string(value.get_string()) : json::serialize(value);
}

/// Unlike `text_of` in json_fields.hpp, returns the whole text.
std::string text_field(const json::object& object, std::string_view key) {
    const auto* value = object.if_contains(key);
    return value && value->is_string() ? std::string(value->get_string()) : std::string{};
}

/// Returns ZooKeeper's default if the answer does not have the value: no release up to 3.9 tells
/// syncLimit (ZooKeeperServerConf.java).
int limit_of(const json::object& object, std::string_view key, int usual) {
    const auto* value = object.if_contains(key);
    return value ? parse_limit(mntr_text(*value)).value_or(usual) : usual;
}

/// Returns the host:port texts of an array, sorted by host as in `conf`.
std::vector<std::string> addresses_of(const json::object& object, std::string_view key) {
    std::vector<std::string> addresses;
    const auto* value = object.if_contains(key);
    const auto* array = value ? value->if_array() : nullptr;
    if (!array) return addresses;
    for (const auto& address : *array) addresses.push_back(mntr_text(address));
    std::ranges::sort(addresses, {}, [](const std::string& address) {
        return std::string_view(address).substr(0, address.rfind(':'));
    });
    return addresses;
}

/// Writes addresses as in `conf`: host:quorumPort:electionPort, with | between several.
std::string joined(const std::vector<std::string>& quorum,
                   const std::vector<std::string>& election) {
    std::string address;
    for (std::size_t i = 0; i < std::min(quorum.size(), election.size()); ++i) {
        const auto& other = election[i];
        address += fmt::format("{}{}:{}", i == 0 ? "" : "|", quorum[i],
                               other.substr(other.rfind(':') + 1));
    }
    return address;
}

ListedServer voter_of(int id, const json::object& reported) {
    const auto address = joined(addresses_of(reported, "server_addresses"),
                                addresses_of(reported, "election_addresses"));
    return {.id = id,
            .address = excerpt(address),
            .client = client_of(text_field(reported, "client_address"), address),
            .participant = text_field(reported, "learner_type") != "observer"};
}

}  // namespace

Result<ServerState> parse_admin_monitor(int status, std::string_view body) {
    ServerState state{.told_by = "AdminServer"};
    if (status == 500 && body.contains("zkServer")) return state;  // the member does not serve
    const auto answer = answer_of(status, body);
    if (!answer && answer.error().reason == Reason::unavailable && status == 200 &&
        parse_serving("monitor", answer.error().answer) == Serving::no) {
        return state;
    }
    if (!answer) return std::unexpected(answer.error());

    std::optional<ServerMode> mode;
    for (const auto& [key, value] : *answer) {
        if (key == "server_state") mode = server_mode(mntr_text(value));
        take_figure(state, key, mntr_text(value));
    }
    if (!mode) return std::unexpected(unreadable(body));
    state.mode = *mode;
    return state;
}

Result<Membership> parse_admin_configuration(int status, std::string_view body) {
    const auto answer = answer_of(status, body);
    if (!answer) return std::unexpected(answer.error());
    const auto* id = answer->if_contains("server_id");
    const auto number = id ? to_integer<int>(mntr_text(*id)) : std::nullopt;
    if (!number) return std::unexpected(unreadable(body));
    const Membership usual;
    const auto timeout_of = [&](std::string_view key) {
        const auto* value = answer->if_contains(key);
        return value ? parse_timeout(mntr_text(*value)) : std::nullopt;
    };
    return Membership{.server_id = *number,
                      .tick_time = milliseconds{limit_of(
                          *answer, "tick_time", static_cast<int>(usual.tick_time.count()))},
                      .sync_limit = limit_of(*answer, "sync_limit", usual.sync_limit),
                      .min_session_timeout = timeout_of("min_session_timeout"),
                      .max_session_timeout = timeout_of("max_session_timeout")};
}

Result<int> parse_admin_client_port(int status, std::string_view body) {
    const auto answer = answer_of(status, body);
    if (!answer) return std::unexpected(answer.error());
    const auto* reported = answer->if_contains("client_port");
    const auto port = reported ? to_integer<int>(mntr_text(*reported)) : std::nullopt;
    if (!port) return std::unexpected(unreadable(body));
    return *port;
}

Result<std::vector<ListedServer>> parse_admin_voting_view(int status, std::string_view body) {
    const auto answer = answer_of(status, body);
    if (!answer) return std::unexpected(answer.error());
    const auto* config = answer->if_contains("current_config");
    const auto* members = config ? config->if_object() : nullptr;
    if (!members) return std::unexpected(unreadable(body));
    std::vector<ListedServer> voters;
    for (const auto& [key, value] : *members) {
        const auto id = to_integer<int>(key);
        const auto* reported = value.if_object();
        if (id && reported) voters.push_back(voter_of(*id, *reported));
    }
    return voters;
}

}  // namespace druidwatch::probes::zookeeper
