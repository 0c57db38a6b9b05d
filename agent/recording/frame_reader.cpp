#include "recording/frame_reader.hpp"

#include <algorithm>
#include <stdexcept>
#include <tuple>

#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "alerting/remembered_json.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "config/load.hpp"
#include "recording/difference.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::recording {
namespace {

/// An error with a text for people. Those of Boost.JSON name only its source code.
struct Refusal : std::runtime_error {
    using std::runtime_error::runtime_error;
};

void require_at_most(std::size_t count, std::size_t limit, std::string_view what) {
    if (count > limit)
        throw Refusal(fmt::format("it has more than the limit of {} {}", limit, what));
}

Instant after(const Instant& at, const json::value& by) { return at + duration_of(by); }

const cluster::CheckInfo* find_check(std::string_view tier, std::string_view title) {
    const cluster::CheckInfo* found = nullptr;
    cluster::for_each_check([&](const cluster::CheckInfo& check) {
        if (check.title == title && name_of(check.tier) == tier) found = &check;
    });
    return found;
}

/// Reads the failure, or else the answer, as the type of its check.
std::shared_ptr<const RecordedAnswer::Make> read_result(const cluster::CheckInfo* wanted,
                                                        const std::string& node,
                                                        const json::value* failure,
                                                        const json::value& answer) {
    std::shared_ptr<const RecordedAnswer::Make> make;
    cluster::for_each_check([&]<class Node, class T>(const cluster::Check<Node, T>& check) {
        if (&check != wanted) return;
        const auto result = failure ? std::unexpected(read_json<Failure>(*failure))
                                    : Result<T>(read_json<T>(answer));
        make = std::make_shared<const RecordedAnswer::Make>(
            [&check, node, result](Instant asked, Instant answered, cluster::Trigger trigger) {
                return cluster::Answer(check, node, {asked, answered, trigger, result});
            });
    });
    return make;
}

}  // namespace

std::expected<std::variant<Beginning, Frame>, std::string> FrameReader::read(
    std::string_view line) {
    const bool had_begun = std::exchange(has_begun_, false);
    if (has_too_many_values(line, limits_.values))
        return std::unexpected(
            fmt::format("it has more than the limit of {} values", limits_.values));
    // Boost.JSON throws if the text is no JSON, or if a field is missing or has another type.
    try {
        // Errors of servers are quoted as they came, and that may be invalid UTF-8.
        const auto value = json::parse(line, {}, {.allow_invalid_utf8 = true});
        const auto& object = value.as_object();
        if (object.contains("damaged")) throw Refusal(read_json<std::string>(object.at("damaged")));
        const bool begins = object.contains("format");
        if (!begins && !had_begun) throw Refusal("this is not the first line of a recording");
        if (!checksums_.is_right(trimmed(line), begins))
            throw Refusal("its checksum is wrong: it was changed, or a line before it is missing");
        auto read = begins ? begin(object) : frame_of(object);
        has_begun_ = true;
        return read;
    } catch (const Refusal& refusal) {
        return std::unexpected(refusal.what());
    } catch (const std::exception&) {
        return std::unexpected("this is not a line of a recording");
    }
}

std::variant<Beginning, Frame> FrameReader::begin(const json::object& line) {
    const auto format = line.at("format").to_number<int>();
    if (format > recording_format) {
        throw Refusal(fmt::format("its format is {}: use a newer release of druidwatch", format));
    }
    clusters_.clear();
    checks_ = 0;
    config::Problems problems("the recorded configuration");
    auto config = config::parse_leniently(text_of(line.at("config")), problems);
    if (!config) throw Refusal(to_string(problems.sorted().front()));
    const auto started = wall_time_of(line.at("started"));
    started_ = Monotonic(started.time_since_epoch());
    Beginning beginning{.agent = read_json<std::string>(line.at("agent")),
                        .version = read_json<std::string>(line.at("version")),
                        .started = {started_, started},
                        .at = at(line),
                        .config = *std::move(config),
                        .refused = problems.count(),
                        .alerts = {}};
    for (const auto& alert : line.at("alerts").as_array()) {
        if (auto one = alerting::parse_remembered(text_of(alert))) {
            beginning.alerts.push_back(*std::move(one));
        }
    }
    return beginning;
}

Instant FrameReader::at(const json::object& line) const {
    return {started_ + duration_of(line.at("at")), wall_time_of(line.at("wall"))};
}

Frame FrameReader::frame_of(const json::object& line) {
    answers_ = 0;
    Frame frame{.at = at(line), .recorded = {}};
    const auto start = frame.at + (started_ - frame.at.mono);
    for (const auto& [name, value] : line.at("clusters").as_object()) {
        read_inputs(value.as_object(), name, frame);
        read_format_1(value.as_object(), name, frame);
        read_answers(value.as_object(), name, frame);
    }
    if (const auto* pauses = line.if_contains("pauses")) {
        for (const auto& one : pauses->as_array()) {
            const auto from = after(start, one.at(0));
            frame.recorded.push_back(
                {from, {}, watch::Pause{after(start, one.at(1)).mono - from.mono}});
        }
    }
    // The inputs of a line come before its end. Else a short line could take days to replay.
    for (const auto& event : frame.recorded) {
        if (event.lasts < 0s || event.at.mono + event.lasts > frame.at.mono + 1min)
            throw Refusal("its times are impossible");
    }
    return frame;
}

void FrameReader::read_inputs(const json::object& keys, const std::string& name, Frame& frame) {
    if (!keys.contains("inputs")) return;
    for (const auto& one : keys.at("inputs").as_array()) {
        const auto kind = text_of(one.at(0));
        auto& value = clusters_[name].inputs[kind];
        apply_difference(one.at(2).as_object(), value);
        boost::mp11::mp_for_each<boost::mp11::mp_iota_c<input_names.size()>>([&](auto index) {
            using T = std::variant_alternative_t<index, watch::Input>;
            if constexpr (HasFields<T>) {
                if (kind == input_names[index])
                    frame.recorded.push_back(
                        {after(frame.at, one.at(1)), name, read_json<T>(value, started_)});
            }
        });
    }
}

void FrameReader::read_format_1(const json::object& keys, const std::string& name, Frame& frame) {
    if (const auto* nodes = keys.if_contains("nodes"))
        frame.recorded.push_back({after(frame.at, keys.at("nodes_since")), name,
                                  read_json<cluster::NodeList>(*nodes, started_)});
    if (!keys.contains("peers")) return;
    const auto start = frame.at + (started_ - frame.at.mono);
    auto& reached = clusters_[name].reached;
    // It has an entry for each node. Those with the same peer and time were one report.
    std::map<std::pair<Monotonic, std::string>, cluster::PeerReach> reports;
    const auto add = [&](const std::string& node, const cluster::PeerObservation& observed) {
        reports[{observed.heard, observed.peer}][node] = observed.heard - observed.answered.mono;
    };
    for (const auto& one : keys.at("peers").as_array()) {
        const auto node = read_json<std::string>(one.at(0));
        reached[node] = {read_json<std::string>(one.at(1)), after(start, one.at(2)),
                         after(start, one.at(3)).mono};
        add(node, reached[node]);
    }
    for (const auto& [node, observed] : reached) {
        if (reports.contains({observed.heard, observed.peer}))
            add(node, observed);  // the line before may have a part
    }
    for (const auto& [key, reach] : reports)
        frame.recorded.push_back({start + (key.first - started_), name,
                                  watch::PeerUpdate{.peer = key.second, .reach = reach}});
}

void FrameReader::read_answers(const json::object& keys, const std::string& name, Frame& frame) {
    const auto at = frame.at;
    auto& all = clusters_[name].series;
    if (const auto* names = keys.if_contains("questions")) {
        require_at_most(checks_ += names->as_array().size(), limits_.checks, "checks");
        for (const auto& one : names->as_array())
            all.push_back({find_check(text_of(one.at(0)), text_of(one.at(2))),
                           read_json<std::string>(one.at(1))});
    }
    for (const auto& one : keys.at("answers").as_array()) {
        const auto& parts = one.as_array();
        auto& series = all.at(parts.at(0).to_number<std::size_t>());
        const auto first = after(at, parts.at(1));
        std::uint32_t times = 1;
        auto last = first;
        if (parts.size() > 4) {
            times = parts.at(3).to_number<std::uint32_t>();
            last = after(at, parts.at(4));
        }
        auto trigger = cluster::Trigger::poll;
        if (const auto* said = parts.back().if_object()) {
            const auto* failure = said->if_contains("failure");
            auto& answer =
                said->contains("alike") ? clusters_[name].alike[series.check] : series.answer;
            if (series.check && (failure || apply_difference(*said, answer)))
                series.make = read_result(series.check, series.node, failure, answer);
            if (const auto* how = said->if_contains("means")) read_json(*how, trigger);
        }
        if (!series.make || times < 1)
            continue;  // an unknown check, or its first answer is missing
        require_at_most(answers_ += times, limits_.answers, "answers");
        frame.recorded.push_back({first, name,
                                  RecordedAnswer{series.make, duration_of(parts.at(2)), trigger},
                                  times, last.mono - first.mono});
    }
}

}  // namespace druidwatch::recording
