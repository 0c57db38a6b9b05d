#include "simulation/scenario/scenario.hpp"

#include <charconv>
#include <iterator>
#include <map>
#include <sstream>

#include <fmt/ranges.h>

#include "config/values.hpp"

namespace druidwatch::simulation {
namespace {

using Choices = std::span<const std::string_view>;

constexpr std::array<std::string_view, 2> yes_no{"no", "yes"};
constexpr std::array<std::string_view, 4> shown_words{"pages", "critical", "warning", "info"};
constexpr std::array<std::string_view, 4> up_to_three{"0", "1", "2", "3"};
constexpr std::array<std::string_view, 6> up_to_five{"0", "1", "2", "3", "4", "5"};

milliseconds read_duration(std::string_view word) {
    const auto duration = config::parse_duration(word);
    if (!duration)
        throw std::runtime_error(duration.error().message + "; " + duration.error().remedy);
    return *duration;
}

/// One key of the line `cluster`, `file` or `play`.
struct Key {
    std::string name;  ///< with its line: "file routers"
    std::string value;
    std::function<void(std::string_view)> set;
};

/// The value of `field` is an index of `choices`.
template <class T>
Key key(std::string name, T& field, Choices choices) {
    return {name, std::string(choices[static_cast<std::size_t>(field)]),
            [=, &field](std::string_view word) {
                const auto found = std::ranges::find(choices, word);
                if (found == choices.end())
                    throw std::runtime_error(
                        fmt::format("`{}` must be one of: {}", name, fmt::join(choices, ", ")));
                field = static_cast<T>(found - choices.begin());
            }};
}

Key key(std::string name, milliseconds& field) {
    return {std::move(name), config::print_duration(field),
            [&field](std::string_view word) { field = read_duration(word); }};
}

Key key(std::string name, std::string& field) {
    return {std::move(name), field, [&field](std::string_view word) { field = word; }};
}

Key key(std::string name, std::size_t& field) {
    return {name, std::to_string(field), [name, &field](std::string_view word) {
                if (std::from_chars(word.begin(), word.end(), field).ptr != word.end())
                    throw std::runtime_error(fmt::format("`{}` must be a number", name));
            }};
}

std::vector<Key> keys_of(Scenario& scenario) {
    auto& [setup, play, steps, is_known_to_fail] = scenario;
    std::vector<Key> keys{key("file discovery", setup.discovery, discovery_words)};
    for (const auto& one : kinds_of_servers) {
        if (one.kind == Kind::api_server) continue;
        keys.push_back(key(fmt::format("cluster {}", one.plural), setup.counts[one.kind],
                           one.kind == Kind::member ? Choices(up_to_five) : up_to_three));
        keys.push_back(key(fmt::format("file {}", one.key), setup.has_key[one.kind], yes_no));
    }
    keys.insert(keys.end(), {key("cluster copies", setup.copies, Choices(up_to_three).first(3)),
                             key("cluster cold_tier", setup.has_cold_tier, yes_no),
                             key("cluster free_disks", setup.has_free_disks, yes_no),
                             key("cluster tls", setup.has_tls, yes_no),
                             key("cluster supervisor", setup.has_supervisor, yes_no),
                             key("file data_sources", setup.names_data_source, yes_no),
                             key("file max_age", setup.max_age),
                             key("file max_lag", setup.max_lag),
                             key("file critical_limits", setup.has_critical_limits, yes_no),
                             key("file sample_queries", setup.has_sample_queries, yes_no),
                             key("file named_query", setup.named_query, named_query_words),
                             key("cluster store", setup.store, store_words),
                             key("cluster session_timeout", setup.session_timeout),
                             key("cluster only_srvr", setup.allows_only_srvr, yes_no),
                             key("cluster old_zookeeper", setup.has_old_zookeeper, yes_no),
                             key("cluster old_druid", setup.has_old_druid, yes_no),
                             key("cluster shared_machines", setup.shares_machines, yes_no),
                             key("cluster kubernetes", setup.is_on_kubernetes, yes_no),
                             key("cluster management_proxy", setup.has_management_proxy, yes_no),
                             key("cluster merge_key", setup.allows_merge_key, yes_no),
                             key("cluster virtual_storage", setup.virtual_storage, storage_words),
                             key("cluster old_brokers", setup.has_old_brokers, yes_no),
                             key("cluster odd_request", setup.odd_request),
                             key("cluster odd_answer", setup.odd_answer, odd_answer_words),
                             key("cluster sidecars", setup.has_sidecars, yes_no),
                             key("file peers", setup.has_second_agent, yes_no),
                             key("file poll", setup.pace, pace_words),
                             key("file poll_timeout", setup.poll_timeout),
                             key("file hold", setup.hold),
                             key("file flap_damping", setup.damping, damping_words),
                             key("play capture", play.capture),
                             key("play agent_starts", play.agent_starts),
                             key("play until", play.until),
                             key("play timing", play.timing),
                             key("play show", play.show, shown_words),
                             key("play judge", play.is_judged, yes_no),
                             key("play replay", play.is_replayed, yes_no)});
    return keys;
}

/// `given` has words such as "file routers=no".
void set_keys(Scenario& scenario, const Words& given) {
    const auto keys = keys_of(scenario);
    for (const auto& word : given) {
        const auto equals = word.find('=');
        const auto found = std::ranges::find(keys, word.substr(0, equals), &Key::name);
        if (found == keys.end() || equals == std::string::npos)
            throw std::runtime_error(
                fmt::format("`{}` is no KEY=VALUE; the keys are: {}", word,
                            fmt::join(keys | std::views::transform(&Key::name), ", ")));
        found->set(word.substr(equals + 1));
    }
}

Words unusual_keys_of(Scenario scenario) {
    Scenario usual{usual_beside(scenario.setup)};
    const auto usual_keys = keys_of(usual);
    Words words;
    for (const auto& one : keys_of(scenario)) {
        if (one.value != std::ranges::find(usual_keys, one.name, &Key::name)->value)
            words.push_back(one.name + '=' + one.value);
    }
    return words;
}

void check(const Scenario& scenario) {
    const auto& [setup, play, steps, is_known_to_fail] = scenario;
    for (const auto kind : {Kind::database, Kind::master, Kind::broker, Kind::historical}) {
        if (setup.count(kind) == 0)
            throw std::runtime_error(fmt::format("a cluster needs {}", about(kind).plural));
    }
    if (setup.copies == 0 || setup.copies > setup.hot_historicals())
        throw std::runtime_error(
            "`copies` must be at least 1, and at most the number of hot Historicals");
    if (!play.capture.empty() && (setup.count(Kind::master) != 2 || setup.has_separate_overlords()))
        throw std::runtime_error("a capture has two masters with both roles");
    for (const auto& step : steps) {
        if (play.until > 0s && std::ranges::max(step.times) >= play.until)
            throw std::runtime_error(fmt::format("`{}` comes after `until`", step.verb));
    }
}

Step read_step(Words words) {
    Step step;
    if (words.size() > 3 && words.end()[-2] == "for") {
        step.lasts = read_duration(words.back());
        words.resize(words.size() - 2);
    }
    if (const auto last = words.back(); last.ends_with('%')) {
        const auto* sign = &last.back();
        if (std::from_chars(last.data(), sign, step.percent).ptr != sign || step.percent < 1 ||
            step.percent > 100)
            throw std::runtime_error("write a share as 1% to 100%");
        words.pop_back();
    } else if (const auto slash = last.find('/'); slash != std::string::npos) {
        step.turn = read_duration(last.substr(0, slash));
        step.every = read_duration(last.substr(slash + 1));
        if (!step.lasts || step.turn >= step.every)
            throw std::runtime_error("write turns as: at 20s freeze b1 12s/15s for 5m");
        words.pop_back();
    }
    if (words.size() < 3) throw std::runtime_error("write a step as: at 20s kill m1 for 1m");
    for (const auto time : std::views::split(words[1], ','))
        step.times.push_back(read_duration({time.begin(), time.end()}));
    step.verb = words[2];
    step.words = {words.begin() + 3, words.end()};
    return step;
}

std::string text_of(const Step& step) {
    auto text = fmt::format(
        "at {} {}", fmt::join(step.times | std::views::transform(config::print_duration), ","),
        step.verb);
    for (const auto& word : step.words) text += ' ' + word;
    if (step.percent < 100) text += fmt::format(" {}%", step.percent);
    if (step.every > 0s)
        text += ' ' + config::print_duration(step.turn) + '/' + config::print_duration(step.every);
    return step.lasts ? text + " for " + config::print_duration(*step.lasts) : text;
}

}  // namespace

Words words_of(std::string_view line) {
    std::istringstream words{std::string(line.substr(0, line.find('#')))};
    return {std::istream_iterator<std::string>(words), {}};
}

Scenario read_scenario(std::string_view text) {
    Scenario scenario;
    Words keys;
    for (const auto line : std::views::split(text, '\n')) {
        const auto words = words_of({line.begin(), line.end()});
        if (words.empty()) continue;
        if (words[0] == "at") {
            scenario.steps.push_back(read_step(words));
        } else if (words[0] == "cluster" || words[0] == "file" || words[0] == "play") {
            for (const auto& word : words | std::views::drop(1))
                keys.push_back(words[0] + ' ' + word);
        } else if (words == Words{"known-to-fail"}) {
            scenario.is_known_to_fail = true;
        } else {
            throw std::runtime_error(fmt::format(
                "a line begins with `{}`, and not with cluster, file, play, at or known-to-fail",
                words[0]));
        }
    }
    // The usual value of some keys depends on other keys. So all keys are read twice.
    set_keys(scenario, keys);
    scenario.setup = usual_beside(scenario.setup);
    set_keys(scenario, keys);
    check(scenario);
    return scenario;
}

std::string text_of(const Scenario& scenario) {
    std::string text;
    const auto keys = unusual_keys_of(scenario);
    for (const std::string line : {"cluster", "file", "play"}) {
        std::string its_keys;
        for (const auto& word : keys) {
            if (word.starts_with(line)) its_keys += word.substr(line.size());
        }
        if (!its_keys.empty()) text += line + its_keys + '\n';
    }
    for (const auto& step : scenario.steps) text += text_of(step) + '\n';
    return text;
}

}  // namespace druidwatch::simulation
