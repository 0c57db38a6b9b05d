#include "recording/frame_writer.hpp"

#include <boost/json/serialize.hpp>

#include "alerting/remembered_json.hpp"
#include "cluster/peer_reach.hpp"
#include "config/load.hpp"
#include "recording/difference.hpp"
#include "recording/frame_reader.hpp"
#include "recording/microseconds.hpp"

namespace druidwatch::recording {
namespace {

/// The alert with as much of its lifecycle as a snapshot tells.
std::string remembered(const alerting::Alert& alert, WallTime now) {
    const auto violated_for = std::chrono::duration_cast<milliseconds>(now - alert.violated_since);
    return alerting::to_json({.alert = alert, .violated_for = violated_for});
}

/// Whether the newest input of this kind is repeated in each new file.
bool lasts(const watch::Input& input) {
    return !std::holds_alternative<watch::PeerUpdate>(input) &&
           !std::holds_alternative<watch::Pause>(input) &&
           !std::holds_alternative<cluster::SizeHistory>(input) &&
           !std::holds_alternative<cluster::Arrivals>(input) &&
           !std::holds_alternative<cluster::AnsweredQueries>(input);
}

}  // namespace

std::string FrameWriter::begin_file(const watch::Snapshot& snapshot) {
    started_ = snapshot.started.mono;
    auto before = std::exchange(clusters_, {});
    for (const auto& known : snapshot.clusters) {
        auto& cluster = clusters_[known.view.name] = std::move(before[known.view.name]);
        cluster.answers.begin_file(known.view, snapshot.taken.mono);
        cluster.written.clear();
        cluster.others.clear();
        // A node must be known before its oldest answer.
        for (const auto& [name, event] : cluster.lasting)
            cluster.others.emplace_back(event).at = snapshot.started;
        cluster.lasting.erase("known_spares");  // it is outdated after the first file of a run
        // These follow from answers before this file.
        const auto& druid = known.view.druid;
        if (druid && !druid->data->sizes->is_empty())
            cluster.others.push_back({known.view.name, snapshot.taken, *druid->data->sizes});
        if (druid && druid->arrivals->listed_at)
            cluster.others.push_back({known.view.name, snapshot.taken, *druid->arrivals});
        if (druid && !druid->named_queries.empty())
            cluster.others.push_back(
                {known.view.name, snapshot.taken, answered_among(druid->named_queries)});
    }
    json::array alerts;
    for (const alerting::Alert& alert : snapshot.alerts()) {
        const bool is_of_a_cluster = !alert.key.cluster.empty();
        if (is_of_a_cluster) alerts.emplace_back(remembered(alert, snapshot.taken.wall));
    }
    return checksums_.line_of(json::object{{"format", recording_format},
                                           {"agent", snapshot.agent},
                                           {"version", snapshot.version},
                                           {"started", microseconds_of(snapshot.started.wall)},
                                           {"at", microseconds_of(snapshot.taken.mono - started_)},
                                           {"wall", microseconds_of(snapshot.taken.wall)},
                                           {"config", config::config_as_yaml(*snapshot.config)},
                                           {"alerts", std::move(alerts)}});
}

void FrameWriter::add(watch::InputEvents events) {
    for (auto& event : events) {
        auto& cluster = clusters_[event.cluster];
        const auto& input = event.input;
        if (const auto* answer = std::get_if<cluster::Answer>(&input)) {
            cluster.answers.add(*answer);
            continue;
        }
        if (lasts(input)) cluster.lasting.insert_or_assign(input_names[input.index()], event);
        cluster.others.push_back(std::move(event));
    }
}

json::array FrameWriter::take_others(Cluster& cluster, Monotonic now) const {
    json::array inputs;
    for (const auto& event : std::exchange(cluster.others, {})) {
        const auto name = input_names[event.input.index()];
        json::value value;
        std::visit(
            [&]<class T>(const T& input) {
                if constexpr (HasFields<T>) value = json_of(input, started_);
            },
            event.input);
        inputs.push_back(json::array{name, microseconds_of(event.at.mono - now),
                                     difference(cluster.written[name], value)});
        cluster.written[name] = std::move(value);
    }
    return inputs;
}

std::string FrameWriter::take_frame(Instant now) {
    json::object clusters;
    for (auto& [name, cluster] : clusters_) {
        auto& frame = clusters[name].emplace_object();
        if (!cluster.others.empty()) frame["inputs"] = take_others(cluster, now.mono);
        cluster.answers.take(frame, now.mono);
    }
    return checksums_.line_of({{"at", microseconds_of(now.mono - started_)},
                               {"wall", microseconds_of(now.wall)},
                               {"clusters", std::move(clusters)}});
}

}  // namespace druidwatch::recording
