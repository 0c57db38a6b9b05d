#include "cluster/druid/properties.hpp"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/iso_duration.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"
#include "cluster/druid/shown_properties.hpp"

namespace druidwatch::cluster {
namespace {

namespace json = boost::json;

/// Stands in a URI for every part that was removed.
constexpr std::string_view struck_out = "***";

/// The parameters that decide which host the driver takes (connect_uri.cpp).
bool is_needed(std::string_view parameter) {
    constexpr std::string_view names[] = {"targetServerType", "loadBalanceHosts",
                                          "failOverReadOnly"};
    const auto named = split_at_first(parameter, '=');
    return named && std::ranges::count(names, named->before) > 0;
}

/// Whether the text is a host name or a numeric address, with or without a port. An IPv6 address
/// must be in brackets.
bool is_host(std::string_view host) {
    const auto end = host.starts_with('[') ? host.find(']') : host.find(':');
    if (end != std::string_view::npos) {
        auto port = host.substr(end + (host.starts_with('[') ? 1 : 0));
        if (port.starts_with(':') && !to_integer<std::uint16_t>(port.substr(1))) return false;
    }
    return std::ranges::all_of(host, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               std::string_view("-._:[]").contains(c);
    });
}

std::string hosts_of(std::string_view authority) {
    std::string hosts;
    while (true) {
        const auto part = split_at_first(authority, ',');
        auto host = part ? part->before : authority;
        if (const auto at = host.rfind('@'); at != std::string_view::npos) {
            host.remove_prefix(at + 1);
        }
        if (!is_host(host)) return std::string(struck_out);
        hosts += host;
        if (!part) return hosts;
        hosts += ',';
        authority = part->after;
    }
}

/// `text` begins with its separator. Even the name of an unknown parameter may be a part of a
/// password.
std::string parameters_of(std::string_view text) {
    std::string kept;
    while (!text.empty()) {
        text.remove_prefix(1);
        const auto parameter = text.substr(0, text.find_first_of("&;"));
        if (is_needed(parameter)) kept.append(kept.empty() ? "?" : "&").append(parameter);
        text.remove_prefix(parameter.size());
    }
    return kept;
}

/// With one of these, a Broker ignores some segments (BrokerSegmentWatcherConfig.java).
constexpr std::string_view limits_of_watched_segments[] = {
    "druid.broker.segment.watchedTiers", "druid.broker.segment.ignoredTiers",
    "druid.broker.segment.watchedDataSources"};

/// They decide the port in the name by which a process announces itself.
constexpr std::string_view settings_of_ports[] = {"druid.plaintextPort", "druid.port",
                                                  "druid.advertisedPlaintextPort",
                                                  "druid.enableTlsPort", "druid.tlsPort"};

/// Reads the properties of any process.
Result<json::object> parse_object(int status, std::string_view body) {
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::config_read));
    }
    auto document = parse_json(body);
    // The failure does not repeat the text, because it may contain passwords.
    if (!document.is_object()) return std::unexpected(unreadable("not a JSON object"));
    return std::move(document.get_object());
}

// For Druid, "druid" and "/druid" are the same path.
std::string normalised_path(std::string path) {
    if (!path.starts_with('/')) path.insert(path.begin(), '/');
    while (path.size() > 1 && path.ends_with('/')) path.pop_back();
    return path;
}

std::optional<int> port(std::string_view text) {
    const auto number = to_integer<std::uint16_t>(text);
    if (!number || *number == 0) return {};
    return *number;
}

// Druid accepts an IPv6 address with or without brackets, and also a host followed by its port.
std::string host_of(std::string_view text) {
    const bool with_port = text.starts_with('[') || text.find(':') == text.rfind(':');
    if (const auto endpoint = parse_endpoint(text); endpoint && with_port) {
        return excerpt(endpoint->host);
    }
    auto host = excerpt(text);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return host;
}

/// nullopt if the duration is unknown.
std::optional<milliseconds> duration_of(const ShownProperties& shown, std::string_view key,
                                        milliseconds if_not_set) {
    const auto text = shown.value(key);
    return text && text->empty() ? if_not_set : parse_iso_duration(text.value_or(""));
}

/// How long the election keeps a master that has died; nullopt if that is unknown.
std::optional<milliseconds> session_timeout_of(const ShownProperties& shown,
                                               std::string_view discovery) {
    // If the type is unknown, it may be k8s.
    if (discovery == "k8s" || discovery.empty()) {
        // Another master can take the lock when it has seen no renewal for the lease duration. It
        // looks every 1 to 2.2 retry periods, and waits for up to one more before it leads
        // (LeaderElector.java of the Kubernetes client). With the defaults of Druid, the longest of
        // 200,000 simulated failovers took 84 s.
        const auto lease = duration_of(shown, "druid.discovery.k8s.leaseDuration", 60s);
        const auto retry = duration_of(shown, "druid.discovery.k8s.retryPeriod", 5s);
        return lease && retry ? std::optional(*lease + 5 * *retry) : std::nullopt;
    }
    if (discovery == "consul") {
        // Consul may take twice the TTL to end the leader's session. Then come its lock delay, and
        // one interval until the standby looks (ConsulLeaderSelector.java).
        constexpr milliseconds lock_delay = 5s;
        const auto interval =
            duration_of(shown, "druid.discovery.consul.service.healthCheckInterval", 10s);
        if (!interval) return {};
        const auto ttl = duration_of(shown, "druid.discovery.consul.leader.leaderSessionTtl",
                                     std::max<milliseconds>(45s, 3 * *interval));
        return ttl ? std::optional(2 * *ttl + lock_delay + *interval) : std::nullopt;
    }
    const auto text = shown.value("druid.zk.service.sessionTimeoutMs");
    if (!text) return {};
    const auto timeout = to_integer<std::uint32_t>(*text);
    return timeout > 0U ? milliseconds{*timeout} : default_session_timeout;
}

void read_own_name(const ShownProperties& shown, DruidProperties& reported) {
    const auto value = [&](std::string_view key) { return shown.value(key).value_or(""); };
    if (value("druid.enablePlaintextPort") != "false") {
        // The old name of this property is druid.port. DruidNode.java still reads it.
        reported.plaintext_port =
            port(shown.value("druid.plaintextPort", value("druid.port")).value_or(""));
    }
    // Since Druid 39, a process behind a sidecar calls itself by this port.
    if (const auto advertised = port(value("druid.advertisedPlaintextPort")))
        reported.plaintext_port = advertised;
    reported.has_tls = value("druid.enableTlsPort") == "true";
    if (reported.has_tls) reported.tls_port = port(value("druid.tlsPort"));
    // Others know the process by its host and port together.
    if (std::ranges::none_of(settings_of_ports, [&](auto key) { return shown.is_unknown(key); }))
        reported.host = host_of(value("druid.host"));
}

void read_periods(const ShownProperties& shown, DruidProperties& reported) {
    // The rules wait for these times, so a long guess raises no false alert.
    constexpr milliseconds if_unknown = 1h;
    reported.start_delay = duration_of(shown, "druid.coordinator.startDelay", reported.start_delay)
                               .value_or(if_unknown);
    reported.coordinator_period =
        duration_of(shown, "druid.coordinator.period", reported.coordinator_period)
            .value_or(if_unknown);
    reported.config_poll =
        duration_of(shown, "druid.manager.config.pollDuration", *reported.config_poll);
    reported.rules_poll =
        duration_of(shown, "druid.manager.rules.pollDuration", *reported.rules_poll);
    reported.session_timeout = session_timeout_of(shown, reported.discovery);
    reported.is_session_timeout_unknown = !reported.session_timeout;
}

}  // namespace

std::string without_credentials(std::string_view uri) {
    const auto slashes = uri.find("//");
    if (slashes == std::string_view::npos) {
        const auto end = uri.find_first_of("?;");
        const auto name = uri.substr(0, end);
        return std::string(name.contains('@') ? struck_out : name);
    }
    auto rest = uri.substr(slashes + 2);
    const auto scheme = uri.substr(0, slashes + 2);
    const auto query_at = rest.find_first_of("?;");
    const auto place = rest.substr(0, query_at);
    const auto path_at = std::min(place.find('/'), place.size());
    const auto path = place.substr(path_at);
    const auto query =
        query_at == std::string_view::npos ? std::string_view{} : rest.substr(query_at);
    // An @ belongs before the path. If it is behind, a password has a / or ? in it, and parts of
    // the password may be anywhere.
    if (path.contains('@') || query.substr(0, query.find('=')).contains('@')) {
        return std::string(scheme) + std::string(struck_out);
    }
    std::string kept(scheme);
    kept += hosts_of(place.substr(0, path_at));
    kept += path;
    return kept + parameters_of(query);
}

Result<BrokerSettings> parse_broker_settings(int status, std::string_view body) {
    const auto properties = parse_object(status, body);
    if (!properties) return std::unexpected(properties.error());
    const ShownProperties shown(*properties);
    // The default of the service is from CliBroker.java.
    return BrokerSettings{
        .service = excerpt(shown.value("druid.service", "druid/broker").value_or("")),
        .watches_all = std::ranges::all_of(limits_of_watched_segments,
                                           [&](auto key) { return shown.value(key) == ""; }),
        .usable = usable_replicas_of(*properties)};
}

Result<DruidProperties> parse_properties(int status, std::string_view body) {
    const auto properties = parse_object(status, body);
    if (!properties) return std::unexpected(properties.error());

    return properties_of(*properties);
}

DruidProperties properties_of(const json::object& properties) {
    const ShownProperties shown(properties);
    const auto value = [&](std::string_view key, std::string_view if_not_set = "") {
        return shown.value(key, if_not_set).value_or("");
    };
    const auto base_path = value("druid.zk.paths.base", "druid");
    const auto authorizers = value("druid.auth.authorizers", "[]");
    const auto runner = value("druid.indexer.runner.type", "httpRemote");
    DruidProperties reported{
        .zookeeper = value("druid.zk.service.enabled") == "false"
                         ? ""
                         : value("druid.zk.service.host", "localhost"),
        .base_path = base_path.empty() ? std::string() : normalised_path(base_path),
        .connect_uri = without_credentials(value("druid.metadata.storage.connector.connectURI")),
        .storage_type = excerpt(value("druid.metadata.storage.type", "derby")),
        .tables_base = excerpt(value("druid.metadata.storage.tables.base", "druid")),
        .discovery = excerpt(value("druid.discovery.type", "curator")),
        .time_zone = excerpt(value("user.timezone")),
        .coordinator_path = shown.value("druid.zk.paths.coordinatorPath"),
        .database_user = excerpt(value("druid.metadata.storage.connector.user")),
        // A wrong guess finds no rules of that name, so the rules stay unknown.
        .default_rule = excerpt(shown.value("druid.manager.rules.defaultRule", usual_default_rule)
                                    .value_or(std::string(usual_default_rule))),
        .has_authorizer = authorizers != "[]" && authorizers != R"(["allowAll"])",
        .has_audit_table = value("druid.audit.manager.type", "sql") == "sql",
        .has_remote_runner = runner == "httpRemote" || runner == "remote",
        .task_queue_size = to_integer<std::size_t>(value("druid.indexer.queue.maxSize")),
    };
    if (auto& path = reported.coordinator_path; path && !path->empty())
        path = normalised_path(*path);
    const auto autoscales = shown.value("druid.indexer.autoscale.doAutoscale");
    if (runner.empty() || !autoscales) reported.runs_tasks_without_workers.reset();
    if (runner == "k8sAndWorker" || autoscales == "true")
        reported.runs_tasks_without_workers = true;
    read_own_name(shown, reported);
    read_periods(shown, reported);
    return reported;
}

std::string describe(const DruidProperties& properties) {
    return fmt::format("ZooKeeper {}{}, metadata store {}", properties.zookeeper,
                       properties.base_path, properties.connect_uri);
}

std::string describe(const BrokerSettings& settings) {
    const bool uses_all = settings.watches_all && !settings.usable.is_limited();
    return settings.service + (uses_all ? "" : ", ignores some tiers or data sources");
}

}  // namespace druidwatch::cluster
