#include "recording/replay.hpp"

#include <algorithm>
#include <unordered_map>

#include "alerting/judge.hpp"
#include "alerting/maintenance.hpp"
#include "cluster/every_track.hpp"
#include "cluster/peer_reach.hpp"
#include "recording/answer_log.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::recording {
namespace {

using cluster::ClusterView;
using cluster::Role;

/// Takes the answers to one question, as the agent did.
using AnswerSink = std::function<void(const RecordedAnswer&)>;
using AnswerSinks = std::map<QuestionName, AnswerSink>;

template <class T>
AnswerSink sink_of(probes::Sink<T> sink) {
    return [sink = std::move(sink)](const RecordedAnswer& told) {
        const auto& answer = *told.answer;
        cluster::Observation<T> seen{
            .asked = told.asked, .answered = told.answered, .trigger = told.trigger};
        seen.answer = answer ? Result<T>(read_json<T>(*answer)) : std::unexpected(answer.error());
        sink(std::move(seen));
    };
}

/// Adds the sink of each question to a node. They must have the order of `Node::questions`.
template <class Node, class... T>
void add(AnswerSinks& all, const Node&, const std::string& name, std::string_view tier,
         probes::Sink<T>... sinks) {
    std::apply(
        [&](const auto&... question) {
            (all.emplace(QuestionName{std::string(question.tier.empty() ? tier : question.tier),
                                      name, std::string(question.name)},
                         sink_of(std::move(sinks))),
             ...);
        },
        Node::questions);
}

void add_zookeeper(const watch::ViewWriter& writer, cluster::ZooKeeperView& view,
                   AnswerSinks& all) {
    for (std::size_t i = 0; i < view.members.size(); ++i) {
        auto& member = view.members[i];
        add(all, member, member.node, {}, writer.sink_into("zookeeper", member.new_session),
            writer.sink_into("zookeeper", member.ruok), writer.sink_of_state(i),
            writer.sink_into("zookeeper", member.membership));
        all[{"zookeeper", member.node, std::string(ping_question)}] =
            [record = writer.sink_of_zxid(i)](const RecordedAnswer& told) {
                if (!*told.answer) return;
                record(read_json<std::uint64_t>(**told.answer), told.asked, told.answered);
            };
        all[{"zookeeper", member.node, std::string(base_node_question)}] =
            sink_of(writer.sink_into("zookeeper", member.base_node));
    }
    add(all, view, cluster::whole_ensemble, {}, writer.sink_of_latch(Role::coordinator),
        writer.sink_of_latch(Role::overlord), writer.sink_of_announcements(),
        writer.sink_into("zookeeper", view.config_node));
}

void add_metadata(const watch::ViewWriter& writer, cluster::MetadataView& view, AnswerSinks& all) {
    for (std::size_t i = 0; i < view.nodes.size(); ++i) {
        add(all, view.nodes[i], view.nodes[i].node, {}, writer.sink_of_database(i));
    }
    if (!view.endpoint) return;
    for (auto& host : view.endpoint->hosts) {
        all[{"metadata", host.node, std::string(cluster::endpoint_question)}] =
            sink_of(writer.sink_into("metadata", host.state));
    }
}

void add_druid(const watch::ViewWriter& writer, cluster::DruidView& view, AnswerSinks& all) {
    for (auto& master : view.masters) {
        const auto sinks = writer.sinks_of(master);
        add(all, master, master.node, {}, sinks.properties, sinks.duties, sinks.servers,
            sinks.cluster);
        for (const auto role : cluster::both_roles) {
            const auto slot = static_cast<std::size_t>(role);
            if (!master.role(role)) continue;
            add(all, *master.role(role), master.node, name_of(role), sinks.leads[slot],
                sinks.leader[slot], sinks.request[slot]);
        }
    }
    for (auto& broker : view.brokers) {
        const auto sinks = writer.sinks_of(broker);
        add(all, broker, broker.node, {}, sinks.ready, sinks.query, sinks.servers, sinks.settings);
    }
    for (auto& balancer : view.balancers) {
        const auto sinks = writer.sinks_of(balancer);
        add(all, balancer, balancer.node, {}, sinks.ready, sinks.answered_by, sinks.query);
    }
    for (auto& router : view.routers) {
        const auto sinks = writer.sinks_of(router);
        add(all, router, router.node, {}, sinks.healthy, sinks.routed_leader[0],
            sinks.routed_leader[1], sinks.query, sinks.brokers, sinks.cluster);
    }
}

/// The recorded cluster with the limits of `other`.
config::Cluster with_limits(config::Cluster recorded, const config::Config& other) {
    const auto its = std::ranges::find(other.clusters, recorded.name, &config::Cluster::name);
    if (its == other.clusters.end()) return recorded;
    if (recorded.zookeeper && its->zookeeper) {
        recorded.zookeeper->max_outstanding_requests = its->zookeeper->max_outstanding_requests;
        recorded.zookeeper->max_latency = its->zookeeper->max_latency;
        recorded.zookeeper->oracle = its->zookeeper->oracle;
    }
    if (recorded.metadata_store && its->metadata_store) {
        recorded.metadata_store->max_lag_time = its->metadata_store->max_lag_time;
        recorded.metadata_store->max_lag_bytes = its->metadata_store->max_lag_bytes;
        recorded.metadata_store->max_retained_bytes = its->metadata_store->max_retained_bytes;
    }
    return recorded;
}

/// How long the invariant of this alert must be violated until the alert fires.
milliseconds hold_of(const alerting::AlertKey& key, const config::Alerting& alerting) {
    const auto row = std::ranges::find_if(invariants::catalog(), [&](const auto& one) {
        return one.id.tier == key.tier && one.id.name == key.name;
    });
    if (row == invariants::catalog().end()) return 0ms;
    std::vector<alerting::Judgement> judged{
        {.key = key, .severity = row->severity, .hold = row->hold}};
    alerting::apply_overrides(judged, alerting.overrides);
    return judged.front().hold;
}

/// Changes an alert that was open when the recording began: with the hold of `other` instead of
/// `recorded`, it fires at another time.
void use_other_hold(alerting::Alert& alert, const config::Alerting& recorded,
                    const config::Alerting& other, WallTime now) {
    const auto before = hold_of(alert.key, recorded);
    const auto after = hold_of(alert.key, other);
    if (alert.state == alerting::AlertState::resolved || before == after) return;
    const bool has_fired = alert.state == alerting::AlertState::firing;
    const auto fires_at =
        has_fired ? alert.firing_since + (after - before) : alert.violated_since + after;
    alert.state = fires_at <= now ? alerting::AlertState::firing : alerting::AlertState::pending;
    alert.firing_since = fires_at;
}

/// The alerts of a cluster that were open when the file began.
std::vector<alerting::RememberedAlert> alerts_of(
    const std::string& cluster, const std::vector<alerting::RememberedAlert>& all) {
    std::vector<alerting::RememberedAlert> its;
    std::ranges::copy_if(all, std::back_inserter(its),
                         [&](const auto& one) { return one.alert.key.cluster == cluster; });
    return its;
}

}  // namespace

struct Replay::Cluster {
    Cluster(const config::Cluster& description, const config::Config& config, Monotonic run,
            Instant now)
        : described(description),
          global(config.global),
          started(run),
          known(description, global, config.alerting, now),
          writer{.known = known,
                 .changed =
                     [this](std::string_view tier, bool is_harmless) {
                         if (!is_harmless) known.note_change(tier, told_at.mono);
                         due = true;
                     },
                 .properties_told = [this] { follow_druid(); },
                 .ask_masters = [] {}},
          judge_again_at(now.mono) {
        find_sinks();
    }
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    void find_sinks() {
        sinks.clear();
        places.clear();
        auto& view = known.view();
        if (view.zookeeper) add_zookeeper(writer, *view.zookeeper, sinks);
        if (view.metadata) add_metadata(writer, *view.metadata, sinks);
        if (view.druid) add_druid(writer, *view.druid, sinks);
    }

    /// Asks the database that Druid's masters name, as the agent did.
    void follow_druid() {
        has_other_nodes |= cluster::follow_connect_uri(known.view(), global, [] {});
    }

    /// Goes on after a reload: what is known stays.
    void take_over(Cluster& old, const config::Config& config) {
        known.take_over(old.known, old.described, described, config);
        answered_last = old.answered_last;
        follow_druid();
        find_sinks();
    }

    /// Where an answer belongs.
    struct Place {
        const AnswerSink* sink;  ///< nullptr: the node is not known
        Monotonic* answered_last;
    };

    Place place_of(const std::shared_ptr<const QuestionName>& question) {
        // By the pointer, because comparing the names would take most of the time.
        const auto [place, is_new] = places.try_emplace(question);
        if (is_new) {
            const auto its = sinks.find(*question);
            place->second = {its == sinks.end() ? nullptr : &its->second,
                             &answered_last[*question]};
        }
        return place->second;
    }

    void take(const Told& told, const RecordedAnswer& answer) {
        const auto [sink, last] = place_of(answer.question);
        // Each file begins with the last answers, which may be known.
        // Its time is rounded to microseconds.
        if (!sink || told.at.mono <= *last + std::chrono::microseconds(1)) return;
        *last = told.at.mono;
        (*sink)(answer);
        if (std::exchange(has_other_nodes, false)) find_sinks();
    }

    void take(const Told&, const NodeList& nodes) {
        if (!known.view().druid) return;
        apply(nodes, *known.view().druid, cluster::NodeMaker(global), started, told_at.mono);
        find_sinks();
        due = true;
    }

    void take(const Told&, const Pause&) {}

    void take(const Told&, const RecordedPeerWord& word) {
        cluster::for_each_node(known.view(), [&](auto& node) {
            if (node.node != word.node) return;
            node.peer_word = cluster::PeerWord{
                .peer = word.peer, .answered = word.answered, .heard = word.heard};
        });
        due = true;
    }

    const config::Cluster described;
    const config::Global global;
    const Monotonic started;  ///< when the agent started
    watch::KnownCluster known;
    watch::ViewWriter writer;
    AnswerSinks sinks;
    std::map<QuestionName, Monotonic> answered_last;
    std::unordered_map<std::shared_ptr<const QuestionName>, Place> places;
    Instant told_at;
    Instant judged_at;
    Monotonic judge_again_at;
    /// A copy of what was known when it was judged last. Large, so it is made only if asked for.
    std::shared_ptr<const watch::ClusterSnapshot> judged;
    bool due = false;
    bool has_other_nodes = false;  ///< `sinks` must be found again
};

Replay::Replay(Watcher watcher, std::optional<config::Config> other)
    : watcher_(std::move(watcher)), other_(std::move(other)) {}

Replay::~Replay() = default;

void Replay::begin(const Beginning& beginning) {
    const bool is_same_agent = agent_ == beginning.agent;
    const bool is_same_run = is_same_agent && started_ == beginning.started;
    // What lies between two files may not be recorded. Then it can't be judged.
    const bool goes_on = is_same_run && beginning.at.mono <= now_.mono + longest_gap;
    const bool is_restart = is_same_agent && !is_same_run;
    started_ = beginning.started;
    agent_ = beginning.agent;
    version_ = beginning.version;
    const auto ended = now_;
    if (!goes_on) now_ = beginning.at;
    auto config = beginning.config;
    auto alerts = beginning.alerts;
    if (other_) {
        for (auto& one : alerts) {
            use_other_hold(one.alert, config.alerting, other_->alerting, beginning.at.wall);
        }
        config.alerting = other_->alerting;
        config.global.failover_budget = other_->global.failover_budget;
        for (auto& cluster : config.clusters) cluster = with_limits(std::move(cluster), *other_);
    }
    if (goes_on && config_ && config == *config_) return;
    config_ = std::make_shared<const config::Config>(std::move(config));
    take_clusters([&](Cluster& cluster, Cluster* old) {
        if (old && goes_on) {
            cluster.take_over(*old, *config_);
        } else if (old && is_restart) {
            // The agent remembers its alerts, too. The first line of a file does not have their
            // holds.
            cluster.known.restore(old->known.lifecycle().remember(ended), now_);
        } else {
            cluster.known.restore(alerts_of(cluster.described.name, alerts), now_);
        }
    });
}

/// Makes the clusters of the configuration. `begin` gets each one, and the one of the same name
/// from before; nullptr if there was none.
void Replay::take_clusters(const std::function<void(Cluster&, Cluster*)>& begin) {
    std::list<Cluster> clusters;
    for (const auto& described : config_->clusters) {
        auto& cluster = clusters.emplace_back(described, *config_, started_.mono, now_);
        const auto old = std::ranges::find_if(
            clusters_, [&](const Cluster& one) { return one.described.name == described.name; });
        begin(cluster, old == clusters_.end() ? nullptr : &*old);
    }
    clusters_ = std::move(clusters);
}

void Replay::play(const Frame& frame, WallTime until) {
    for (const auto& told : frame.told) {
        if (told.at.wall > until) break;
        advance(told.at);
        if (const auto* pause = std::get_if<Pause>(&told.what)) {
            skip(pause->until);
            continue;
        }
        const auto its = std::ranges::find_if(
            clusters_, [&](const Cluster& one) { return one.described.name == told.cluster; });
        if (its == clusters_.end()) continue;
        its->told_at = now_;
        std::visit([&](const auto& what) { its->take(told, what); }, told.what);
    }
    advance(frame.at.wall > until ? frame.at + (until - frame.at.wall) : frame.at);
}

/// Goes on at `to`. Nothing was judged meanwhile. As in the agent, everything is judged before the
/// next answer. So it is known that the old answers were no evidence any more.
void Replay::skip(Instant to) {
    for (auto& cluster : clusters_) {
        cluster.known.leave_out(to.mono - now_.mono);
        judge(cluster, to);
    }
    now_ = to;
}

/// Judges all that is due until `to`. What came at the same moment is judged together.
void Replay::advance(Instant to) {
    if (to.mono <= now_.mono) return;
    if (to.mono > now_.mono + longest_gap) return skip(to);
    for (auto& cluster : clusters_) {
        if (cluster.due) judge(cluster, now_);
    }
    for (;;) {
        const auto next = std::ranges::min_element(clusters_, {}, &Cluster::judge_again_at);
        if (next == clusters_.end() || next->judge_again_at >= to.mono) break;
        if (is_quiet(*next)) continue;
        judge(*next, to + (std::max(next->judge_again_at, now_.mono) - to.mono));
    }
    now_ = to;
}

/// If only one moment counts: whether nothing has happened to the cluster that must be judged now.
/// Then it is judged later.
bool Replay::is_quiet(Cluster& cluster) const {
    if (!only_moment_) return false;
    const auto judged = cluster.judged_at.mono;
    const auto patience =
        std::max<Monotonic::duration>(2s, (*only_moment_ - cluster.judged_at.wall) / 20);
    const auto hold_ends = cluster.known.lifecycle().next_deadline().value_or(Monotonic::max());
    const auto later = std::min(hold_ends, judged + patience);
    if (later <= cluster.judge_again_at) return false;
    cluster.judge_again_at = later;
    return true;
}

void Replay::judge(Cluster& cluster, Instant now) {
    now_ = now;
    cluster.due = false;
    cluster.known.evaluate(now);
    cluster.judged_at = now;
    cluster.judge_again_at = std::max(cluster.known.judge_again_at(now.mono), now.mono + 1ms);
    cluster.judged.reset();
    if (watcher_) watcher_(snapshot());
}

watch::Snapshot Replay::snapshot() {
    for (auto& cluster : clusters_) {
        if (cluster.judged) continue;
        if (cluster.judged_at != now_) cluster.known.evaluate(now_);
        cluster.judged =
            std::make_shared<const watch::ClusterSnapshot>(cluster.known.snapshot(now_));
    }
    watch::Snapshot snapshot{.taken = now_,
                             .started = started_,
                             .agent = agent_,
                             .version = version_,
                             .config = config_};
    if (config_) {
        snapshot.maintenance = alerting::open_windows(config_->alerting.maintenance, now_.wall);
    }
    for (const auto& cluster : clusters_) {
        snapshot.clusters.push_back(cluster.judged);
        for (auto& alert : cluster.known.alerts()) {
            alert.in_maintenance = config_ && alerting::in_maintenance(
                                                  config_->alerting.maintenance, alert, now_.wall);
            snapshot.alerts.push_back(std::move(alert));
        }
    }
    alerting::sort_worst_first(snapshot.alerts);
    return snapshot;
}

}  // namespace druidwatch::recording
