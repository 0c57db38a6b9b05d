#include "cli/arguments/options.hpp"

#include <algorithm>
#include <array>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>

#include <boost/program_options.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/format.h>

#include "base/url.hpp"
#include "config/maintenance.hpp"
#include "config/values.hpp"
#include "config/webhook_format.hpp"
#include "config/yaml/nearest.hpp"
#include "incidents/incident.hpp"
#include "stopping/window_request.hpp"

namespace druidwatch::cli {
namespace {

namespace po = boost::program_options;
using Usage = std::unexpected<UsageError>;

po::options_description described_flags() {
    po::options_description known;
    auto add = known.add_options();
    for (const auto& flag : all_flags()) {
        // Boost takes a letter after a comma for the short form of the flag.
        const auto name = std::string(flag.name) + (flag.name == "help" ? ",h" : "");
        if (flag.placeholder.empty()) {
            add(name.c_str(), po::bool_switch());
        } else if (flag.repeated) {
            add(name.c_str(), po::value<std::vector<std::string>>());
        } else {
            add(name.c_str(), po::value<std::string>());
        }
    }
    return known;
}

bool is_yaml(std::string_view name) { return name.ends_with(".yml") || name.ends_with(".yaml"); }

std::string unknown_command(std::string_view name) {
    if (is_yaml(name)) {
        return fmt::format("`{}` is not a command: write --config.file={}", name, name);
    }
    if (name.contains("://")) return "a URL is not a command: write `check` or `run` before it";
    std::vector<std::string_view> names;
    for (const auto& known : named_commands()) names.push_back(known.name);
    return fmt::format("unknown command `{}`: {}", name, config::did_you_mean(name, names));
}

/// The text after `flag` and `=`, or the next argument.
std::string value_of(const std::string& flag, const std::vector<std::string>& arguments) {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const auto equals = arguments[i].find('=');
        const auto name = arguments[i].substr(0, equals);
        if (name != "-" + flag && name != "--" + flag) continue;
        if (equals != name.npos) return arguments[i].substr(equals + 1);
        return i + 1 < arguments.size() ? arguments[i + 1] : "";
    }
    return {};
}

std::string unknown_flag(std::string flag, Command command,
                         const std::vector<std::string>& arguments) {
    flag.erase(0, flag.find_first_not_of('-'));
    flag.resize(std::min(flag.find('='), flag.size()));
    std::vector<std::string_view> names;
    std::vector<std::string_view> longer;
    for (const auto& known : flags_of(command)) {
        names.push_back(known.name);
        if (known.name.starts_with(flag)) longer.push_back(known.name);
    }
    // Other programs have -t for --timeout.
    const auto meant = longer.size() == 1 ? longer.front() : config::nearest(flag, names);
    // Many programs have --config or -c for their file.
    const auto file = value_of(flag, arguments);
    if (!meant && is_yaml(file) && std::ranges::count(names, "config.file") > 0) {
        return fmt::format("unknown flag --{}: write --config.file={}", flag, file);
    }
    return fmt::format(
        "unknown flag --{}: {}", flag,
        meant ? fmt::format("did you mean --{}?", *meant) : std::string("see --help"));
}

/// The flags that were given, and the other words in their order.
struct Parsed {
    po::variables_map flags;
    std::vector<std::string> words;
    std::vector<std::string> warnings;
};

/// Changes -config.file to --config.file, because all programs written in Go accept both. Some
/// editors and web pages change `--` to a longer dash.
std::vector<std::string> with_two_dashes(std::vector<std::string> arguments) {
    for (auto& argument : arguments) {
        for (const std::string_view dash : {"\xe2\x80\x93", "\xe2\x80\x94"}) {
            if (argument.starts_with(dash)) argument.replace(0, dash.size(), "-");
        }
        if (!argument.starts_with('-') || argument.starts_with("--")) continue;
        const auto name = std::string_view(argument).substr(1, argument.find('=') - 1);
        if (std::ranges::find(all_flags(), name, &Flag::name) != all_flags().end()) {
            argument.insert(argument.begin(), '-');
        }
    }
    return arguments;
}

/// Guesses the command of arguments that can't be parsed. `check` must report that mistake, too,
/// with an exit status of Nagios.
Command probable_command(const std::vector<std::string>& arguments) {
    for (const auto& argument : arguments) {
        if (const auto found = find_command(argument)) return *found;
    }
    return Command::run;
}

std::string without_value(std::string_view flag) { return fmt::format("{} has no value", flag); }

/// Removes the flags that name no file. A shell writes them if a variable is not set:
/// --web.config.file=$WEB.
std::vector<std::string> without_empty_files(const std::vector<std::string>& arguments,
                                             std::vector<std::string>& warnings) {
    static const std::map<std::string, std::string_view> effects{
        {"--config.file", "the default configuration is used"},
        {"--web.config.file", "the page has no TLS and no users"},
        {"--http.config.file", "the agent is asked without a login"}};
    std::vector<std::string> kept;
    for (const auto& argument : arguments) {
        const bool is_own_word = argument.empty() && !kept.empty();
        const auto flag = is_own_word ? kept.back() : argument.substr(0, argument.size() - 1);
        if (!effects.contains(flag) || !(is_own_word || argument.ends_with('='))) {
            kept.push_back(argument);
            continue;
        }
        if (is_own_word) kept.pop_back();
        warnings.push_back(fmt::format("{}: {}", without_value(flag), effects.at(flag)));
    }
    return kept;
}

std::expected<Parsed, std::string> parse(const std::vector<std::string>& arguments) {
    const auto known = described_flags();
    po::options_description all;
    all.add(known).add_options()("word", po::value<std::vector<std::string>>());
    po::positional_options_description positions;
    positions.add("word", -1);
    try {
        Parsed parsed;
        // By default Boost takes --log for --log.level. Then a flag that is added later could
        // change what --log means.
        const auto style =
            po::command_line_style::unix_style & ~po::command_line_style::allow_guessing;
        const auto given = po::command_line_parser(
                               without_empty_files(with_two_dashes(arguments), parsed.warnings))
                               .options(all)
                               .positional(positions)
                               .style(style)
                               .run();
        for (const auto& option : given.options) {
            const bool is_empty = std::ranges::count(option.value, "") > 0;
            if (is_empty && option.string_key != "word") {
                return std::unexpected(without_value("--" + option.string_key));
            }
        }
        po::store(given, parsed.flags);
        if (parsed.flags.contains("word")) {
            parsed.words = parsed.flags["word"].as<std::vector<std::string>>();
        }
        return parsed;
    } catch (const po::unknown_option& error) {
        return std::unexpected(
            unknown_flag(error.get_option_name(), probable_command(arguments), arguments));
    } catch (const po::multiple_occurrences& error) {
        return std::unexpected(fmt::format("{} is there twice", error.get_option_name()));
    } catch (const po::invalid_command_line_syntax& error) {
        const bool lacks_value = error.kind() == error.empty_adjacent_parameter ||
                                 error.kind() == error.missing_parameter;
        return std::unexpected(lacks_value ? without_value(error.get_option_name()) : error.what());
    } catch (const po::error& error) {
        return std::unexpected(std::string(error.what()));
    }
}

std::string given(const po::variables_map& flags, const char* name) {
    return flags.contains(name) ? flags[name].as<std::string>() : std::string{};
}

/// Reads the value of a flag, if it was given. Returns what is wrong with it.
template <class T, class Into>
std::optional<std::string> read_value(const po::variables_map& flags, const char* name,
                                      config::Parsed<T> (*parse)(std::string_view), Into& into) {
    if (!flags.contains(name)) return {};
    const auto value = parse(given(flags, name));
    if (!value) {
        return fmt::format("--{}: {}: {}", name, value.error().message, value.error().remedy);
    }
    into = *value;
    return {};
}

/// Reads an address to listen on. ":19105" and "0.0.0.0:19105" mean every address, IPv6 and IPv4.
/// Programs written in Go, such as Prometheus and its exporters, do the same.
std::optional<Endpoint> parse_listen(const std::string& text) {
    const bool port_only = text.starts_with(':') && text.rfind(':') == 0;
    auto endpoint = parse_endpoint(port_only ? "0.0.0.0" + text : text);
    if (!endpoint || (endpoint->host.contains(':') && !text.starts_with('['))) return {};
    if (endpoint->host == "0.0.0.0") endpoint->host.clear();
    return endpoint;
}

std::optional<std::string> read_listen(const po::variables_map& flags, Options& options) {
    if (!flags.contains("web.listen-address")) return {};
    options.listen.clear();
    for (const auto& text : flags["web.listen-address"].as<std::vector<std::string>>()) {
        const auto endpoint = parse_listen(text);
        if (!endpoint) {
            return fmt::format(
                "--web.listen-address {}: write HOST:PORT, such as :19105 or [::1]:19105", text);
        }
        options.listen.push_back(*endpoint);
    }
    return {};
}

std::optional<std::string> read_web(const po::variables_map& flags, Options& options) {
    options.web_config_file = given(flags, "web.config.file");
    options.auto_reload = flags["config.auto-reload"].as<bool>();
    options.systemd_socket = flags["web.systemd-socket"].as<bool>();
    if (auto wrong =
            read_value(flags, "web.external-url", config::parse_url, options.external_url)) {
        return wrong;
    }
    options.route_prefix = path_of_url(options.external_url);
    if (!flags.contains("web.route-prefix")) return {};
    auto prefix = given(flags, "web.route-prefix");
    if (!prefix.starts_with('/')) return "--web.route-prefix: write a path, such as /druidwatch";
    prefix.resize(prefix.find_last_not_of('/') + 1);
    options.route_prefix = std::move(prefix);
    return {};
}

std::optional<std::string> read_log(const po::variables_map& flags, Options& options) {
    if (flags.contains("log.level")) {
        const auto level = os::parse_log_level(given(flags, "log.level"));
        if (!level) return "--log.level: write debug, info, warn or error";
        options.log_level = *level;
    }
    if (flags.contains("log.format")) {
        const auto format = os::parse_log_format(given(flags, "log.format"));
        if (!format) return "--log.format: write logfmt or json";
        options.log_format = *format;
    }
    return {};
}

std::optional<std::string> read_rules(const po::variables_map& flags, Options& options) {
    if (auto wrong = read_value(flags, "rules.runbooks", config::parse_url, options.runbooks)) {
        return wrong;
    }
    // `parse_url` leaves out what stands after #, but the name of the alert may belong there.
    if (auto text = given(flags, "rules.runbooks"); text.contains('*')) options.runbooks = text;
    if (!flags.contains("rules.format")) return {};
    const auto format = given(flags, "rules.format");
    if (format == "prometheus") {
        options.rules_format = RulesFormat::prometheus;
    } else if (format == "alertmanager") {
        options.rules_format = RulesFormat::alertmanager;
    } else if (format == "kubernetes") {
        options.rules_format = RulesFormat::kubernetes;
    } else {
        return "--rules.format: write prometheus, alertmanager or kubernetes";
    }
    return {};
}

/// The beginning or the end of a month or a day in UTC: "2026-12", "2026-12-23".
std::optional<WallTime> edge_of_period(const std::string& text, bool is_end) {
    using namespace std::chrono;
    const bool is_month = text.size() == std::string_view("2026-12").size();
    const auto first = config::parse_wall_time(text + (is_month ? "-01" : "") + "T00:00:00Z");
    if (!first) return {};
    if (!is_end) return *first;
    const year_month_day day(floor<days>(*first));
    return is_month ? sys_days(day + months(1)) : sys_days(day) + days(1);
}

/// Reads a time, a month, a day, or a duration: so long ago.
std::optional<std::string> read_time(const po::variables_map& flags, const std::string& name,
                                     std::optional<WallTime>& into) {
    if (!flags.contains(name)) return {};
    const auto text = given(flags, name.c_str());
    const auto now = system_now().wall;
    if (const auto time = config::parse_wall_time(text)) {
        into = *time;
    } else if (const auto ago = config::parse_duration(text)) {
        into = now - *ago;
    } else if (const auto edge = edge_of_period(text, name == "to")) {
        into = name == "to" ? std::min(*edge, now) : *edge;
    } else {
        return fmt::format(
            "--{}: write a time, such as 2026-12-23T03:12:00Z, 2026-12-23, 2026-12, or 30m for "
            "half an hour ago",
            name);
    }
    return {};
}

std::optional<std::string> read_recording(const po::variables_map& flags, Options& options) {
    options.anonymous = flags["anonymous"].as<bool>();
    if (flags.contains("out")) options.out = given(flags, "out");
    for (const auto& [name, into] :
         {std::pair{"at", &options.at}, {"from", &options.from}, {"to", &options.to}}) {
        if (auto wrong = read_time(flags, name, *into)) return wrong;
    }
    if (options.from && options.to && *options.from > *options.to) {
        return "--from is later than --to: write the earlier time in --from, such as --from=10m "
               "--to=1m";
    }
    return read_value(flags, "objective", config::parse_objective, options.objective);
}

std::optional<std::string> read_asking(const po::variables_map& flags, Options& options) {
    options.http_config_file = given(flags, "http.config.file");
    options.user = given(flags, "user");
    options.has_url = flags.contains("url");
    options.watch = flags["watch"].as<bool>();
    if (auto wrong = read_value(flags, "url", config::parse_agent_url, options.url)) return wrong;
    if (auto wrong = read_value(flags, "timeout", config::parse_duration, options.timeout)) {
        return wrong;
    }
    if (options.timeout == 0ms) return "--timeout: write a time of more than 0, such as 10s";
    if (auto wrong =
            read_value(flags, "cluster.name", config::parse_cluster_name, options.cluster_name)) {
        return wrong;
    }
    options.is_largest = flags["largest"].as<bool>();
    if (flags.contains("severity")) {
        options.severity = invariants::parse_severity(given(flags, "severity"))
                               .value_or(invariants::Severity::none);
        if (options.severity == invariants::Severity::none)
            return "--severity: write critical, warning or info";
    }
    if (!flags.contains("format")) return {};
    const auto format = given(flags, "format");
    if (options.command == Command::report && format == "markdown") {
        options.format = OutputFormat::markdown;
        return {};
    }
    if (format != "text" && format != "json")
        return options.command == Command::report ? "--format: write text, markdown or json"
                                                  : "--format: write text or json";
    options.format = format == "text" ? OutputFormat::text : OutputFormat::json;
    return {};
}

/// Makes the path absolute, because the paths in a printed configuration start at its folder.
config::Parsed<std::string> parse_secret_file(std::string_view text) {
    if (text.contains("://"))
        return std::unexpected(config::Complaint{
            "every user of this host can read a command line",
            "put the secret into a variable and write env:NAME, or write the path of its file"});
    return text.starts_with("env:") ? std::string(text) : std::filesystem::absolute(text).string();
}

std::optional<std::string> read_given(const po::variables_map& flags, Options& options) {
    auto& [webhook, database_user, password_file] = options.given;
    database_user = given(flags, "metadata.user");
    if (auto wrong = read_value(flags, "metadata.password-file", parse_secret_file, password_file))
        return wrong;
    if (!flags.contains("webhook.url-file")) {
        if (flags.contains("webhook.format")) return "--webhook.format needs --webhook.url-file";
        return {};
    }
    if (flags.contains("config.file")) return "give either --webhook.url-file or --config.file";
    webhook.emplace();
    if (auto wrong = read_value(flags, "webhook.url-file", parse_secret_file, webhook->url_file))
        return wrong;
    return read_value(flags, "webhook.format", config::parse_webhook_format, webhook->format);
}

/// Complains about a flag that belongs to another command. To ignore it would mean to do something
/// else than the user asked for.
std::optional<std::string> not_its_own(const po::variables_map& flags, Command command,
                                       Options& options) {
    for (const auto& flag : all_flags()) {
        const auto& value = flags[std::string(flag.name)];
        if (value.empty() || value.defaulted() || flag.is_shown_for(command)) continue;
        if (flag.is_of(command)) {
            options.warnings.push_back(
                fmt::format("`{}` does not use --{}", named(command).name, flag.name));
            continue;
        }
        return fmt::format("--{} is not a flag of `{}`: see `druidwatch {} --help`", flag.name,
                           named(command).name, named(command).name);
    }
    return {};
}

/// A cluster comes from an address or from a file. The flags of the other way would have no effect.
std::optional<std::string> mixed_sources(const po::variables_map& flags, const Options& options) {
    if (!options.address.empty()) {
        if (!flags.contains("config.file") && !flags["config.check"].as<bool>()) return {};
        return "give either an ADDRESS or a configuration file";
    }
    for (const auto* name : {"http.config.file", "cluster.name", "webhook.url-file",
                             "metadata.user", "metadata.password-file"}) {
        if (flags.contains(name))
            return fmt::format(
                "--{} needs an ADDRESS: a configuration file has its own keys for that", name);
    }
    return {};
}

/// Says what to do with a word that the command does not take. A file or an address lacks its flag:
/// without it, the command would use another file, or ask another agent.
std::string remedy_for(const std::string& word, Command command) {
    const auto flags = flags_of(command);
    const auto has = [&](std::string_view flag) {
        return std::ranges::count(flags, flag, &Flag::name) > 0;
    };
    if (has("config.file") && is_yaml(word)) return "write --config.file=" + word;
    if (has("url") && word.contains("://")) return "write --url=" + word;
    if (has("url") && config::parse_host_port(word)) return "write --url=http://" + word;
    return "remove it";
}

/// Empty if the flag was not given. A flag without a value has the value "true".
std::vector<std::string> values_of(const po::variables_map& flags, const std::string& name) {
    const auto& value = flags[name].value();
    if (const auto* text = boost::any_cast<std::string>(&value)) return {*text};
    if (const auto* is_set = boost::any_cast<bool>(&value); is_set && *is_set) return {"true"};
    const auto* list = boost::any_cast<std::vector<std::string>>(&value);
    return list ? *list : std::vector<std::string>();
}

/// The nodes, and all flags with a value that `keys` names, as the query of the API.
std::string query_of(const po::variables_map& flags, std::span<const std::string> nodes,
                     std::initializer_list<const char*> keys) {
    std::string query;
    const auto add = [&](std::string_view key, const std::string& value) {
        query += fmt::format("{}{}={}", query.empty() ? "" : "&", key,
                             boost::urls::encode(value, boost::urls::unreserved_chars));
    };
    for (const auto& node : nodes) add("node", node);
    for (const auto* key : keys) {
        for (const auto& value : values_of(flags, key)) add(key, value);
    }
    if (flags.contains("cluster.name")) add("cluster", given(flags, "cluster.name"));
    return query;
}

std::optional<std::string> read_window(const po::variables_map& flags,
                                       std::span<const std::string> nodes, Options& options) {
    using enum stopping::WindowRequest::Action;
    const bool ends = flags["end"].as<bool>();
    const auto query =
        query_of(flags, nodes, {"host", "zone", "alert", "for", "reason", "until-back", "all"});
    const bool accepts = flags["accept-loss"].as<bool>();
    if (ends && accepts) return "give either --end or --accept-loss";
    if (query.empty() && !ends && !accepts) return {};
    const auto [action, path] = accepts ? std::pair(accept_loss, "/accept-loss?")
                                : ends  ? std::pair(end, "/end?")
                                        : std::pair(begin, "/begin?");
    if (const auto request = stopping::parse_window_request(query, action); !request)
        return request.error();
    options.window_change = path + query;
    return {};
}

std::optional<std::string> read_stop(const po::variables_map& flags,
                                     std::span<const std::string> nodes, Options& options) {
    options.stop_query = query_of(flags, nodes, {"host", "zone", "accept", "remove", "plan"});
    if (const auto request = stopping::parse_request(options.stop_query); !request)
        return request.error();
    options.has_url = flags.contains("url");
    if (options.has_url && flags.contains("config.file"))
        return "give either --url or a configuration file";
    if (!options.has_url && flags.contains("user")) return "--user needs the --url of an agent";
    if (!options.has_url && flags.contains("http.config.file"))
        return "--http.config.file needs --url";
    return read_value(flags, "wait", config::parse_duration, options.wait);
}

/// All flags that were given, but those that select nodes.
std::vector<std::string> lasting_flags(const po::variables_map& flags) {
    std::vector<std::string> words;
    for (const auto& flag : flags_of(Command::roll)) {
        if (flag.name == "host" || flag.name == "zone" || flag.name == "kind") continue;
        const auto name = std::string(flag.name);
        for (const auto& value : values_of(flags, name))
            words.push_back(flag.placeholder.empty() ? "--" + name
                                                     : fmt::format("--{}={}", name, value));
    }
    return words;
}

std::optional<std::string> read_roll(const po::variables_map& flags,
                                     std::span<const std::string> nodes, Options& options) {
    auto& roll = options.roll;
    roll.plan_query += '&' + query_of(flags, {}, {"host", "zone", "kind", "by-host", "accept"});
    const auto request = stopping::parse_request(roll.plan_query);
    if (!request) return request.error();
    roll.cluster = request->cluster;
    roll.by_host = request->by_host;
    roll.accepted = request->accepted;
    roll.nodes = {nodes.begin(), nodes.end()};
    roll.disable_worker = values_of(flags, "disable-worker");
    roll.enable_worker = values_of(flags, "enable-worker");
    roll.switchover = values_of(flags, "switchover");
    roll.is_dry_run = flags["dry-run"].as<bool>();
    roll.lasting_flags = lasting_flags(flags);
    if (roll.restart.empty() && !roll.is_dry_run)
        return "write the program that restarts a node after --, as in `druidwatch roll -- "
               "./restart-node`";
    if (roll.disable_worker.empty() != roll.enable_worker.empty())
        return "give both --disable-worker and --enable-worker";
    if (!nodes.empty() && (!request->hosts.empty() || !request->zones.empty()))
        return "give either nodes, or --host and --zone";
    if (auto wrong = read_value(flags, "for", stopping::parse_length, roll.length)) return wrong;
    if (auto wrong = read_value(flags, "reason", config::parse_reason, roll.reason)) return wrong;
    return read_value(flags, "wait", config::parse_duration, roll.wait);
}

/// Whether DRUIDWATCH_URL counts: the command asks an agent, and has no other source.
bool takes_default_url(const po::variables_map& flags, std::span<const std::string> words,
                       Command command) {
    const auto own = flags_of(command);
    if (flags.contains("url") || std::ranges::count(own, "url", &Flag::name) == 0) return false;
    return command == Command::replay ? words.size() == 1 : !flags.contains("config.file");
}

/// Reads the words after the command's name.
std::optional<std::string> read_words(const po::variables_map& flags,
                                      std::span<const std::string> words, Command command,
                                      Options& options) {
    if (command == Command::ok_to_stop) return read_stop(flags, words, options);
    if (command == Command::roll) return read_roll(flags, words, options);
    if (command == Command::maintenance) return read_window(flags, words, options);
    const bool is_empty = words.empty() || words.front().empty();
    if (command == Command::discover && is_empty) {
        return "discover needs an ADDRESS, such as zk1:2181 or http://master1:8081";
    }
    const bool is_address = !is_empty && takes_address(command) && !is_yaml(words.front()) &&
                            !find_command(words.front());
    if (is_address || (command == Command::replay && !is_empty)) {
        options.address = words.front();
        // A replay can ask a running agent. Any other source is a path.
        const auto agent = config::parse_agent_url(options.address);
        if (command == Command::replay && agent) options.address = *agent;
        words = words.subspan(1);
    }
    if (command == Command::runbook && !is_empty) {
        options.runbook = words.front();
        words = words.subspan(1);
    }
    if (command == Command::report && !is_empty && !words.front().contains(':')) {
        if (!incidents::parse_id(words.front()))
            return "INCIDENT is an id that `druidwatch report` lists, such as "
                   "production-20270102T195210Z";
        options.incident = words.front();
        words = words.subspan(1);
    }
    if (words.empty()) return {};
    return fmt::format("unexpected word `{}` after the command: {}", words.front(),
                       remedy_for(words.front(), command));
}

}  // namespace

std::expected<Options, UsageError> parse_options(const std::vector<std::string>& arguments,
                                                 std::string_view default_url) {
    if (!arguments.empty() && arguments.front() == "help") {
        auto asked = std::vector(std::next(arguments.begin()), arguments.end());
        asked.emplace_back("--help");
        return parse_options(asked);
    }
    // What follows `--` is the operator's program, with flags of its own.
    const auto dashes = probable_command(arguments) == Command::roll
                            ? std::ranges::find(arguments, "--")
                            : arguments.end();
    auto parsed = parse({arguments.begin(), dashes});
    if (!parsed) return Usage({std::move(parsed.error()), probable_command(arguments)});
    auto& [flags, words, warnings] = *parsed;
    auto command = Command::run;
    if (!words.empty()) {
        const auto found = find_command(words.front());
        if (!found) return Usage({unknown_command(words.front()), probable_command(arguments)});
        command = *found;
    }
    Options options{.command = command, .warnings = warnings};
    if (dashes != arguments.end()) options.roll.restart = {std::next(dashes), arguments.end()};
    const bool helped = flags["help"].as<bool>();
    if (!helped && !default_url.empty() && takes_default_url(flags, words, command)) {
        if (const auto url = config::parse_agent_url(default_url); !url)
            return Usage(
                {fmt::format("DRUIDWATCH_URL: {}: {}", url.error().message, url.error().remedy),
                 command});
        flags.emplace("url", po::variable_value(std::string(default_url), false));
    }
    if (!helped) {
        const auto behind = std::span(words).subspan(std::min<std::size_t>(words.size(), 1));
        if (auto wrong = read_words(flags, behind, command, options))
            return Usage({*std::move(wrong), command});
        if (auto wrong = not_its_own(flags, command, options))
            return Usage({*std::move(wrong), command});
        if (command == Command::runbook && !flags.contains("url") &&
            (flags.contains("cluster.name") || flags.contains("http.config.file")))
            return Usage({"--cluster.name and --http.config.file need --url", command});
        if (auto wrong = mixed_sources(flags, options); wrong && takes_address(command))
            return Usage({*std::move(wrong), command});
    }
    for (const auto& read :
         {read_listen, read_web, read_rules, read_log, read_asking, read_recording, read_given}) {
        if (auto wrong = read(flags, options)) return Usage({*std::move(wrong), command});
    }
    if (command == Command::replay) {
        if (options.has_url && !options.address.empty())
            return Usage({"give either --url or a SOURCE", command});
        if (options.address.empty()) options.address = options.url;
    }
    if (helped && !words.empty()) options.help_of = command;
    options.config_file = given(flags, "config.file");
    options.syntax_only = flags["config.syntax-only"].as<bool>();
    if (options.syntax_only && !flags["config.check"].as<bool>())
        return Usage({"--config.syntax-only needs --config.check", command});
    options.command = helped                             ? Command::help
                      : flags["version"].as<bool>()      ? Command::version
                      : flags["config.check"].as<bool>() ? Command::config_check
                                                         : command;
    return options;
}

}  // namespace druidwatch::cli
