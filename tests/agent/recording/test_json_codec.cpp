#include <boost/json/parse.hpp>
#include <boost/pfr/tuple_size.hpp>

#include "recording/json_codec.hpp"
#include "recording/node_list.hpp"
#include "support/catch.hpp"

namespace test_json_codec {

using namespace druidwatch;
using namespace druidwatch::cluster;
using recording::json_of;
using recording::read_json;

namespace {

template <class T>
constexpr bool has_all_fields =
    boost::mp11::mp_size<recording::FieldsOf<T>>::value == boost::pfr::tuple_size_v<T>;

// A field that answer_fields.hpp does not name would be missing in recordings.
static_assert(has_all_fields<Failure>);
static_assert(has_all_fields<NewSession>);
static_assert(has_all_fields<ServerState>);
static_assert(has_all_fields<ListedServer>);
static_assert(has_all_fields<Membership>);
static_assert(has_all_fields<NodeCreation>);
static_assert(has_all_fields<Contender>);
static_assert(has_all_fields<Latch>);
static_assert(has_all_fields<Announcement>);
static_assert(has_all_fields<Announcements>);
static_assert(has_all_fields<NamedLeader>);
static_assert(has_all_fields<LeaderRequest>);
static_assert(has_all_fields<DutyGroup>);
static_assert(has_all_fields<Duties>);
static_assert(has_all_fields<DruidProperties>);
static_assert(has_all_fields<ServersSeen>);
static_assert(has_all_fields<AnsweredBy>);
static_assert(has_all_fields<RouterBrokers>);
static_assert(has_all_fields<RouterBrokers::Service>);
static_assert(has_all_fields<UnresolvedName>);
static_assert(has_all_fields<Channel>);
static_assert(has_all_fields<ReplicationClient>);
static_assert(has_all_fields<Slot>);
static_assert(has_all_fields<SynchronousCommits>);
static_assert(has_all_fields<Group>);
static_assert(has_all_fields<DatabaseState>);
static_assert(has_all_fields<recording::RecordedProcess>);
static_assert(has_all_fields<recording::NodeList>);

template <class T>
bool is_read_again(const T& value) {
    return read_json<T>(json_of(value)) == value;
}

}  // namespace

TEST_CASE("what is written is read again") {
    CHECK(is_read_again(Failure{Reason::too_large, "mntr", "zk1:2181", "\"quoted\""}));
    CHECK(is_read_again(ServerState{
        .told_by = "srvr", .mode = ServerMode::observer, .zxid = ~0ULL, .latency_sum = 0.25}));
    CHECK(is_read_again(Membership{.tick_time = 3s, .servers = {{.id = 1, .weight = 0}}}));
    CHECK(is_read_again(LeaderRequest{LeaderRequest::Fate::redirected, "http://m2:8081"}));
    CHECK(is_read_again(DruidProperties{.session_timeout = 30s, .coordinator_path = {}}));
    DatabaseState state{.product = Product::mariadb, .writable = true, .delay = 5s};
    state.executed = GtidSet::parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5");
    state.applied = GtidPosition::parse("0-1-38");
    state.channels = {{.name = "a", .last_message_age = 1.5, .source_port = 3306}};
    CHECK(is_read_again(state));
}

TEST_CASE("what another release wrote is read as far as it is known") {
    const auto value = boost::json::parse(
        R"({"mode":"juggling","version":"4.0","quorum_size":3,"colour":"green"})");
    const auto state = read_json<ServerState>(value);
    CHECK(state == ServerState{.version = "4.0", .quorum_size = 3});
}

}  // namespace test_json_codec
