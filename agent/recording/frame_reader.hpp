#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <boost/json/object.hpp>

#include "alerting/remembered.hpp"
#include "cluster/observation.hpp"
#include "config/config.hpp"
#include "recording/checksums.hpp"
#include "recording/recording_file.hpp"
#include "watch/input.hpp"

namespace druidwatch::recording {

// A recording is a text with a JSON object in each line. All times are microseconds. The first line
// says who recorded. `at` is when the line was written, counted from the agent's start, and `wall`
// is the same moment by the wall clock:
//
//     {"format":3,"agent":"watch1:19105","version":"0.1.0","started":1766494146000000,
//      "at":10000000,"wall":1766494156000000,"config":"clusters: ...","alerts":["..."]}
//
// Each further line has the inputs of some seconds. The times in `inputs` and
// `answers` are counted from `at`. The numbers in an answer are: the check, when it was first
// answered, how long that took, how often it was answered the same, and when last.
//
//     {"at":20000000,"wall":1766494166000000,"clusters":{"production":{
//       "inputs":[["nodes",-9500000,{"answer":{"processes":[...],...}}],
//                 ["pause",-3000000,{"changed":{"length":2000000000}}]],
//       "questions":[["zookeeper","zk1:2181","ruok"],["coordinator","m1:8081","isLeader"]],
//       "answers":[[0,-9000000,812,{"answer":true}],[1,-9100000,1500,10,-100000],
//                  [0,-500000,99,{"failure":{"reason":"refused",...}}]]}}}
//
// An answer is a difference from the last one of its node (difference.hpp). With `"alike":1`, it is
// a difference from the last answer of any node to that check. Format 2 has neither `alike` nor
// `edited`.
//
// Each line ends with a checksum (checksums.hpp).
//
// Format 1 has no `inputs`. A cluster has these keys instead, and the line has `pauses`. The times
// in `peers` and `pauses` are counted from the agent's start.
//
//     "nodes":{"processes":[...],...},"nodes_since":-20000000,
//     "peers":[["zk1:2181","watch2:19105",19000000,19500000]]
//     "pauses":[[12000000,18000000]]
inline constexpr int recording_format = 3;

/// The names of the kinds of `watch::Input`, in its order.
inline constexpr auto input_names = std::to_array<std::string_view>(
    {"answer", "nodes", "hosts", "peer", "pause", "servers", "kubernetes", "certificates",
     "windows", "sizes", "answered_queries", "known_spares", "arrivals"});
static_assert(input_names.size() == std::variant_size_v<watch::Input>);

/// The first line of a file.
struct Beginning {
    std::string agent;
    std::string version;
    Instant started;  ///< when the agent started
    Instant at;       ///< when the file begins
    config::Config config;
    std::size_t refused = 0;  ///< how many keys and values of it this release refuses
    std::vector<alerting::RememberedAlert> alerts;  ///< those that were open then
};

/// An answer or a failure, without its times.
struct RecordedAnswer {
    using Make = std::function<cluster::Answer(Instant asked, Instant answered, cluster::Trigger)>;

    std::shared_ptr<const Make> make;
    std::chrono::microseconds took;
    cluster::Trigger trigger = cluster::Trigger::poll;  ///< of the first one
};

struct RecordedEvent {
    Instant at;
    std::string cluster;  ///< empty for a pause of format 1, which concerns all clusters
    std::variant<watch::Input, RecordedAnswer> what;
    std::uint32_t times = 1;      ///< an answer may repeat at regular times
    Monotonic::duration lasts{};  ///< from the first time to the last
};

/// What the agent received in some seconds.
struct Frame {
    Instant at;  ///< when it ended
    std::vector<RecordedEvent> recorded;
};

/// Reads the lines of a recording in their order. Other releases of druidwatch may have written
/// them. What this release does not know is ignored.
///
/// In a replay, the monotonic clock shows the wall clock's time at the agent's start, and goes on
/// evenly from there. So the times of several runs of the agent can be compared.
class FrameReader {
  public:
    explicit FrameReader(ReadLimits limits = {}) : limits_(limits) {}

    /// The error says what is wrong with the line. After an error, only the first line of a file
    /// can be read.
    std::expected<std::variant<Beginning, Frame>, std::string> read(std::string_view line);

  private:
    /// One check of one node.
    struct Series {
        const cluster::CheckInfo* check = nullptr;  ///< nullptr if this release does not know it
        std::string node{};
        boost::json::value answer{};  ///< the last one
        std::shared_ptr<const RecordedAnswer::Make> make{};
    };
    /// What earlier lines have said about one cluster.
    struct Cluster {
        std::vector<Series> series;
        std::map<const cluster::CheckInfo*, boost::json::value>
            alike;  ///< the last answer of any node

        boost::json::object inputs;  ///< by name: the last of each kind
        std::map<std::string, cluster::PeerObservation> reached;  ///< format 1: by node
    };

    std::variant<Beginning, Frame> begin(const boost::json::object& line);
    Frame frame_of(const boost::json::object& line);
    void read_inputs(const boost::json::object& keys, const std::string& name, Frame& frame);
    void read_format_1(const boost::json::object& keys, const std::string& name, Frame& frame);
    void read_answers(const boost::json::object& keys, const std::string& name, Frame& frame);

    Instant at(const boost::json::object& line) const;

    ReadLimits limits_;
    Checksums checksums_;
    bool has_begun_ = false;
    std::size_t checks_ = 0;   ///< in this file
    std::size_t answers_ = 0;  ///< in this line
    Monotonic started_;
    std::map<std::string, Cluster> clusters_;
};

}  // namespace druidwatch::recording
