#include "alerting/changes_before.hpp"

#include <ranges>
#include <set>

#include "base/human_time.hpp"

namespace druidwatch::alerting {
namespace {

using cluster::Change;
using Changes = std::vector<const Change*>;

bool is_any_of(Tier tier, std::initializer_list<Tier> tiers) {
    return std::ranges::count(tiers, tier) > 0;
}

constexpr milliseconds changes_count_for = 1h;

/// Whether such a change may matter to the alerts of this tier.
bool is_of_part(const Change& change, Tier of_alert) {
    using enum Tier;
    switch (change.kind) {
        case Change::Kind::process:
            if (is_any_of(of_alert, {master, coordinator, overlord, ingestion}))
                return is_any_of(change.tier, {master, zookeeper, metadata});
            if (is_any_of(of_alert, {broker, router, balancer}))
                return is_any_of(change.tier, {broker, router, historical});
            return change.tier == of_alert;
        case Change::Kind::rules:
        case Change::Kind::coordinator_config:
        case Change::Kind::data_source:
            return is_any_of(of_alert, {coordinator, historical});
        case Change::Kind::overlord_config:
        case Change::Kind::compaction:
        case Change::Kind::supervisor:
            return is_any_of(of_alert, {overlord, ingestion});
        case Change::Kind::lookup:
            return is_any_of(of_alert, {broker, historical});
    }
    std::unreachable();
}

/// The agent may see a change some minutes after the fault that it has caused. But what happens
/// after the alert has fired may be the repair.
bool is_before(const Change& change, const Alert& alert) {
    constexpr milliseconds seen_within = 10min;
    const auto last = alert.state == AlertState::pending
                          ? alert.violated_since
                          : std::min(alert.firing_since, alert.violated_since + seen_within);
    return change.at >= alert.violated_since - changes_count_for && change.at <= last;
}

bool are_default_rules(const Change& change) {
    return change.kind == Change::Kind::rules && change.data_source.empty();
}

bool has_fault(const Alert& alert) { return alert.state != AlertState::resolved && !alert.over; }

/// Finds the changes of each alert. A large outage has a thousand alerts and as many changes, so it
/// has an index.
class ChangeFinder {
  public:
    ChangeFinder(const cluster::ClusterView& view, std::span<const Alert> alerts) : view_(view) {
        for (const auto& change : view.changes->recent()) {
            const auto follows = [&](const Alert& one) {
                return has_fault(one) && is_before(change, one);
            };
            if (std::ranges::none_of(alerts, follows)) continue;
            (change.kind == Change::Kind::process ? of_processes_ : others_).push_back(&change);
            if (!change.subject.empty()) by_name_.emplace(change.subject, &change);
            if (!change.data_source.empty() && change.data_source != change.subject)
                by_name_.emplace(change.data_source, &change);
        }
    }

    Changes changes_before(const Alert& alert) const {
        std::set<std::string_view> names(alert.nodes.begin(), alert.nodes.end());
        names.insert(alert.data_sources.begin(), alert.data_sources.end());
        if (!alert.key.node.empty()) names.insert(alert.key.node);
        Changes own;
        for (const auto name : names) {
            for (auto [at, end] = by_name_.equal_range(name); at != end; ++at) {
                const auto& change = *at->second;
                const bool has_both_names =
                    name != change.subject && names.contains(change.subject);
                if (!has_both_names && is_before(change, alert) && !is_crash(change))
                    own.push_back(&change);
            }
        }
        const bool is_about_segments =
            !alert.data_sources.empty() &&
            !is_any_of(alert.key.tier, {Tier::overlord, Tier::ingestion});
        std::ranges::copy_if(others_, std::back_inserter(own), [&](const Change* one) {
            return is_about_segments && are_default_rules(*one) && is_before(*one, alert);
        });
        if (!own.empty()) return own;

        const bool names_node =
            std::ranges::any_of(names, [&](auto name) { return view_.last_seen->find(name); });
        Changes found;
        const auto add = [&](const Change* change) {
            const bool is_of_another = !change->data_source.empty() && !names.empty();
            if (!is_of_another && is_of_part(*change, alert.key.tier) && is_before(*change, alert))
                found.push_back(change);
        };
        std::ranges::for_each(others_, add);
        if (!names_node) std::ranges::for_each(of_processes_, add);
        return found;
    }

  private:
    /// The alert itself says that its node is down. It is news only if somebody has stopped it.
    bool is_crash(const Change& change) const {
        const auto* process = view_.last_seen->find(change.subject);
        const bool is_last_stop = change.action == Change::Action::stopped && process &&
                                  process->state == cluster::SeenProcess::State::stopped &&
                                  process->state_since.wall - change.at < 1min;
        return is_last_stop && !view_.restarts.contains(change.subject);
    }

    const cluster::ClusterView& view_;
    std::multimap<std::string_view, const Change*> by_name_;
    Changes of_processes_;
    Changes others_;
};

/// "18:53:35 UTC: The spec of views changed: ioConfig.taskCount 4 → 1."
std::vector<std::string> last_lines_of(Changes changes) {
    constexpr std::size_t most_lines = 3;
    const auto lines = lines_of(std::move(changes));
    std::vector<std::string> texts;
    for (const auto& line : lines | std::views::reverse | std::views::take(most_lines)) {
        const auto time = human(line.until);
        texts.push_back(fmt::format("{}: {}", time.substr(time.find(' ') + 1), line.text));
    }
    return texts;
}

}  // namespace

void add_changes_before(std::span<Alert> alerts, const cluster::ClusterView& view) {
    std::optional<ChangeFinder> finder;
    std::optional<cluster::PeerComparison> peers;
    for (auto& alert : alerts) {
        if (!has_fault(alert)) continue;
        if (view.changes) {
            if (!finder) finder.emplace(view, alerts);
            alert.changed_before = last_lines_of(finder->changes_before(alert));
        }
        const auto* process =
            alert.nodes.size() == 1 ? view.last_seen->find(alert.nodes.front()) : nullptr;
        if (!process) continue;
        if (!peers) peers.emplace(*view.last_seen);
        if (const auto differences = peers->differences_of(*process); !differences.empty())
            alert.differs = fmt::format("{} differs from its peers: {}.", alert.nodes.front(),
                                        cluster::list_some(differences));
    }
}

}  // namespace druidwatch::alerting
