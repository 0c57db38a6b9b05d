#include "probes/druid/samples/sample_plan.hpp"

#include "cluster/queries/failed_tries.hpp"
#include "cluster/samples/sampling.hpp"

namespace druidwatch::probes::druid {

using cluster::Broker;
using cluster::DruidView;
using cluster::Historical;

namespace {

constexpr int regular_tries = 4;
constexpr int tries_for_suspect = 8;

bool sees_all_segments(const Broker& broker) {
    const auto* settings = broker.settings.last_answer();
    return !settings || !settings->answer->usable.is_limited();
}

/// The Broker's probe repeats such a query by itself, after a pause.
bool has_refused(const Broker& broker, const std::string& data_source) {
    const auto* round = broker.sample_queries.last_answer();
    return round && std::ranges::any_of(round->answer->queries, [&](const auto& query) {
               return query.is_refused() && query.data_source == data_source;
           });
}

WantedSamples wanted_in(const DruidView& druid, Monotonic now) {
    WantedSamples wanted;
    for (const auto& [name, server] : druid.data->servers) {
        const auto uses_it = [&server](const Broker& broker) {
            const auto* settings = broker.settings.last_answer();
            return settings && settings->answer->usable.watches_tier(server.tier);
        };
        if (server.is_listed && server.bytes != 0 && !druid.data->is_clone(name) &&
            (std::ranges::any_of(druid.brokers, uses_it) ||
             std::ranges::all_of(druid.brokers, sees_all_segments)))
            wanted.historicals.insert(name);
    }
    const auto* leader = druid.sole_leader(cluster::Role::coordinator, now);
    if (const auto* listed = leader ? leader->servers.current(now) : nullptr)
        wanted.tasks.insert(listed->others.begin(), listed->others.end());
    return wanted;
}

std::size_t divided_up(std::size_t amount, std::size_t parts) {
    return (amount + parts - 1) / parts;
}

/// Adds the sample to a query of its data source that has room, or else to a new query.
void add_to(std::vector<SampleRequest>& queries, const Sample& sample, std::size_t per_query) {
    auto query = std::ranges::find_if(queries, [&](const SampleRequest& one) {
        return one.samples.front().data_source == sample.data_source &&
               one.samples.size() < per_query;
    });
    if (query == queries.end()) query = queries.insert(query, {.tries_per_replica = regular_tries});
    query->samples.push_back(sample);
}

}  // namespace

void SamplePlan::follow(const DruidView& druid, Instant now, milliseconds max_age) {
    if (now.mono - now_.mono < max_age) return;
    now_ = now;
    wanted_ = wanted_in(druid, now.mono);
    data_ = druid.data;
    on_disk_ = servers_on_disk(druid, now.mono);
    awaits_properties_ =
        searches_ == 1 && searched_at_ > now.mono - 2s && are_properties_awaited(druid);
    brokers_.clear();
    std::vector<std::string> unlimited;
    for (const auto& broker : druid.brokers) {
        if (!takes_sample_queries(broker, now.mono)) continue;
        brokers_.push_back(broker.node);
        if (sees_all_segments(broker)) unlimited.push_back(broker.node);
    }
    const auto& searchers = unlimited.empty() ? brokers_ : unlimited;
    searcher_ = searchers.empty() ? "" : searchers[searches_ % searchers.size()];
    // The result of the last search goes with its Broker.
    if (!sample_coverage(druid)) searched_at_.reset();
    follow_failures(druid);
}

void SamplePlan::note_missed(const Sample& missed) {
    note_outdated();
    for (const auto& server : missed.servers) {
        const auto found = samples_.find(server);
        if (found == samples_.end()) continue;
        for (auto& sample : found->second) {
            if (sample.data_source == missed.data_source && sample.is_same_segment(missed))
                sample.was_missed = true;
        }
    }
}

void SamplePlan::follow_failures(const DruidView& druid) {
    suspects_.clear();
    involved_.clear();
    deciding_.clear();
    for (const auto& broker : druid.brokers) {
        if (!takes_sample_queries(broker, now_.mono)) continue;
        for (const auto& failed : failed_samples(druid, broker)) {
            suspects_.insert(failed.suspects.begin(), failed.suspects.end());
            for (const auto& server : failed.last->servers)
                involved_.try_emplace(server, failed.last->subject);
            for (const auto& server : failed.suspects) involved_[server] = failed.last->subject;
        }
    }
    for (const auto& node : druid.historicals) {
        const auto* round = node.sample_queries.current(now_.mono);
        if (!round || !round->failed()) continue;
        suspects_.insert(name_of_server(node));
        involved_[name_of_server(node)] = round->failed()->data_source;
    }

    for (const auto& group : deciding_brokers(druid, now_.mono)) {
        for (const auto* broker : group) deciding_.insert(broker->node);
    }
}

bool SamplePlan::is_search_due_at(const Broker& broker) const {
    if (broker.node != searcher_ || !running_search_.expired()) return false;
    if (!searched_at_) return true;
    const auto is_new = [&](const std::string& server) {
        return !samples_.contains(server) && !searched_for_.historicals.contains(server) &&
               !searched_for_.tasks.contains(server);
    };
    const bool has_news = is_outdated_ || std::ranges::any_of(wanted_.historicals, is_new) ||
                          std::ranges::any_of(wanted_.tasks, is_new);
    return now_.mono - *searched_at_ >= search_interval_ / (has_news ? 6 : 1);
}

std::shared_ptr<const WantedSamples> SamplePlan::begin_search() {
    auto wanted = std::make_shared<const WantedSamples>(wanted_);
    running_search_ = wanted;
    return wanted;
}

cluster::SampleCoverage SamplePlan::end_search(const Broker& broker, const WantedSamples& wanted,
                                               const SampleSearch& search, Monotonic began,
                                               Monotonic now) {
    // If two searches took 0.2 s and two Brokers take turns, the next one follows after 5 min. Then
    // a Broker searches for 0.03 % of its time. The shorter search counts, because a first one is
    // slow.
    const auto duration = std::min(now - began, std::exchange(last_duration_, now - began));
    search_interval_ = std::clamp<Monotonic::duration>(
        3000 * duration / std::clamp<std::int64_t>(std::ssize(brokers_), 1, 10), 2min, 3h);
    searched_at_ = now;
    searched_for_ = wanted;
    ++searches_;
    now_.mono = {};  // the next `follow` takes effect
    is_outdated_ = !search.error().empty();

    if (!search.data_sources().empty()) pass_.follow(search.data_sources());
    const bool is_partial = is_outdated_ || !sees_all_segments(broker);
    for (auto& [server, old] : std::exchange(samples_, search.samples())) {
        // Only a query can clear a suspect.
        if (suspects_.contains(server) ||
            (is_partial && (wanted.historicals.empty() || wanted.historicals.contains(server))))
            samples_.try_emplace(server, std::move(old));
    }
    std::erase_if(samples_, [](const auto& one) { return one.second.empty(); });
    const auto names = std::views::keys(samples_);
    servers_.assign(names.begin(), names.end());
    std::vector<std::string> left_out;
    std::ranges::set_difference(wanted_.historicals, servers_, std::back_inserter(left_out));
    return {servers_, std::move(left_out), search.error()};
}

std::vector<SampleRequest> SamplePlan::regular_queries(const Broker& broker,
                                                       std::size_t round) const {
    // One of two Brokers gets half of the users' queries, so each of them tries more servers.
    return queries_of_share(broker, round, brokers_.size() == 2, suspects_);
}

std::vector<SampleRequest> SamplePlan::queries_of_command(const Broker& broker) const {
    std::vector<SampleRequest> queries;
    for (std::size_t round = 0; round < sources_wanted; ++round)
        std::ranges::move(queries_of_share(broker, round, decides(broker), {}),
                          std::back_inserter(queries));
    return queries;
}

std::vector<SampleRequest> SamplePlan::queries_of_share(
    const Broker& broker, std::size_t round, bool tries_more,
    const std::set<std::string>& avoided) const {
    const auto found = std::ranges::find(brokers_, broker.node);
    if (found == brokers_.end()) return {};
    const auto servers = servers_.size();
    const auto share = std::max(divided_up(servers, brokers_.size()),
                                tries_more ? std::min(servers, most_per_query) : 0);
    const auto turn = static_cast<std::size_t>(found - brokers_.begin()) + round;
    const auto first = turn * share;

    // If a query hangs, each of its servers is a suspect. The next query needs a server that is
    // none.
    // So samples are combined only in a larger cluster.
    const auto per_query =
        std::clamp<std::size_t>(divided_up(share, 3), 1, servers > 4 ? most_per_query : 1);
    std::vector<SampleRequest> queries;
    std::set<std::string> reached;
    for (auto i = first; i < first + share; ++i) {
        const auto& server = servers_[i % servers];
        const auto* sample =
            reached.contains(server) ? nullptr : sample_for(broker, server, turn, avoided);
        if (!sample) continue;
        reached.insert(sample->servers.begin(), sample->servers.end());
        add_to(queries, *sample, per_query);
    }
    return queries;
}

std::optional<SampleRequest> SamplePlan::query_through_broker(
    const Broker& broker, const std::string& server, std::size_t turn,
    std::set<std::string> other_suspects) const {
    // With two suspects in one query, the first error would hide the other suspect.
    other_suspects.erase(server);
    const auto* sample = sample_for(broker, server, turn, other_suspects);
    if (!sample) sample = sample_for(broker, server, turn, {});
    if (!sample) return {};
    return SampleRequest{{*sample}, tries_for_suspect};
}

std::optional<SampleRequest> SamplePlan::direct_query(const Historical& node,
                                                      std::size_t turn) const {
    const auto server = name_of_server(node);
    const auto any = [](const Sample&) { return true; };
    const auto* sample = on_disk_.has(server) ? sample_of(server, turn, any, {}) : nullptr;
    if (!sample) return {};
    SampleRequest query{{*sample}};
    query.samples.front().servers = {server};
    query.samples.front().servers_of_partitions = {};
    return query;
}

std::optional<SampleRequest> SamplePlan::query_through_router(const DruidView& druid,
                                                              std::size_t round) const {
    if (servers_.empty()) return {};
    const auto is_usable = [&](const Sample& sample) {
        return std::ranges::all_of(druid.brokers,
                                   [&](const Broker& one) { return may_query(one, sample); });
    };
    // Beside virtual storage or a suspect, some servers have no such sample.
    for (auto i = round; i < round + std::min(servers_.size(), most_per_query); ++i) {
        if (const auto* sample =
                sample_of(servers_[i % servers_.size()], round, is_usable, suspects_))
            return SampleRequest{{*sample}};
    }
    return {};
}

std::vector<SampleRequest> SamplePlan::large_queries(const Broker& broker,
                                                     std::size_t round) const {
    // Druid's error names the server whose answer is missing, so one query may reach many.
    std::vector<SampleRequest> queries;
    for (const auto& small : queries_of_share(broker, round, decides(broker), suspects_)) {
        for (const auto& sample : small.samples) add_to(queries, sample, most_per_query);
    }
    for (auto& query : queries) query.purpose = SampleRequest::Purpose::large_answer;
    return queries;
}

bool SamplePlan::may_pass_query(const Broker& broker, const Sample& segment) const {
    const auto is_left_out = [&](const std::string& server) {
        return suspects_.contains(server) || wanted_.tasks.contains(server);
    };
    return !segment.servers.empty() && std::ranges::none_of(segment.servers, is_left_out) &&
           may_query(broker, segment);
}

std::optional<SampleRequest> SamplePlan::query_beside(const Broker& broker, const Sample& failed,
                                                      const std::string& server) const {
    const auto is_other = [&](const Sample& sample) {
        return may_query(broker, sample) &&
               !(sample.data_source == failed.data_source && sample.is_same_segment(failed));
    };
    const auto* sample = sample_of(server, 0, is_other, {});
    if (!sample) return {};
    return SampleRequest{.samples = {*sample},
                         .tries_per_replica = tries_for_suspect,
                         .purpose = SampleRequest::Purpose::read_segments};
}

bool SamplePlan::is_involved(const Historical& node) const {
    return involved_.contains(name_of_server(node));
}

bool SamplePlan::may_query(const Broker& broker, const Sample& sample) const {
    return is_on_disk(sample) && can_select(broker, sample) &&
           !has_refused(broker, sample.data_source);
}

const Sample* SamplePlan::sample_for(const Broker& broker, const std::string& server,
                                     std::size_t turn, const std::set<std::string>& avoided) const {
    const auto is_usable = [&](const Sample& sample) { return may_query(broker, sample); };
    return sample_of(server, turn, is_usable, avoided);
}

/// With the selectors `strict` and `pooled`, a Broker knows replicas that it does not use. It emits
/// an alert for each segment of a query that has no other replica (CachingClusteredClient.java).
bool SamplePlan::can_select(const Broker& broker, const Sample& sample) const {
    const auto* settings = broker.settings.last_answer();
    if (!settings || settings->answer->usable.priorities.empty()) return true;
    return std::ranges::any_of(sample.servers, [&](const std::string& name) {
        const auto server = data_->servers.find(name);
        return server == data_->servers.end() ||
               settings->answer->usable.allows(sample.data_source, server->second.tier,
                                               server->second.priority);
    });
}

int SamplePlan::next_number(WallTime now) {
    last_number_ = std::max<std::int64_t>(last_number_ + 1, now.time_since_epoch() / 1ms);
    return static_cast<int>(1 + last_number_ % 1'000'000'000);
}

bool SamplePlan::is_on_disk(const Sample& sample) const {
    return std::ranges::all_of(sample.servers, [&](const auto& one) { return on_disk_.has(one); });
}

const Sample* SamplePlan::sample_of(const std::string& server, std::size_t turn,
                                    const std::function<bool(const Sample&)>& is_usable,
                                    const std::set<std::string>& avoided) const {
    const auto found = samples_.find(server);
    if (found == samples_.end()) return nullptr;
    // A missed sample proves nothing, and while the Brokers hang, no search replaces it. It remains
    // the last choice, because one Broker may miss a segment that the others have.
    const auto is_good = [&](const Sample& one) {
        return !one.was_missed && !pass_.is_only_damaged(one);
    };
    const bool has_choice = std::ranges::any_of(
        found->second, [&](const Sample& one) { return is_good(one) && is_usable(one); });
    std::map<std::string_view, std::vector<const Sample*>> by_source;
    for (const auto& sample : found->second) {
        if (is_usable(sample) && (!has_choice || is_good(sample)))
            by_source[sample.data_source].push_back(&sample);
    }
    if (const auto failed = involved_.find(server);
        failed != involved_.end() && by_source.contains(failed->second))
        std::erase_if(by_source, [&](const auto& one) { return one.first != failed->second; });
    if (by_source.empty()) return nullptr;
    auto& samples =
        std::next(by_source.begin(), static_cast<std::ptrdiff_t>(turn % by_source.size()))->second;
    std::erase_if(samples, [&](const Sample* sample) {
        return std::ranges::any_of(sample->servers,
                                   [&](const auto& one) { return avoided.contains(one); });
    });
    return samples.empty() ? nullptr : samples[turn / by_source.size() % samples.size()];
}

std::string SamplePlan::name_of_server(const Historical& node) const {
    const auto other =
        std::ranges::find_if(node.also, [&](const auto& name) { return samples_.contains(name); });
    return other == node.also.end() ? node.node : *other;
}

}  // namespace druidwatch::probes::druid
