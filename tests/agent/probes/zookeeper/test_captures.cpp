#include <boost/json.hpp>

#include "agent/probes/zookeeper/captured_ensembles.hpp"
#include "agent/probes/zookeeper/captured_texts.hpp"
#include "probes/zookeeper/member_answers.hpp"

namespace test_captures {

// Reads every answer of every captured ensemble, and compares it with captured_ensembles.hpp, which
// says how the ensemble was. test_captures_texts.cpp reads the captures that have other formats.

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::zookeeper;
using cluster::ListedServer;
using cluster::ServerState;

namespace {

/// An AdminServer's answer. The capture has its body, and then a line "HTTP 200 type".
struct AdminAnswer {
    int status;
    std::string body;
};

class Reader {
  public:
    Reader(Captures& captures, const Ensemble& ensemble, int number)
        : captures_(captures), prefix_(fmt::format("{}.n{}.", ensemble.name, number)) {}

    std::string word(const std::string& word) const {
        return captures_.text(prefix_ + word + ".txt");
    }
    AdminAnswer admin(const std::string& command) const {
        const auto text = captures_.text(prefix_ + "admin." + command + ".json");
        const auto trailer = text.rfind("\nHTTP ");
        REQUIRE(trailer != std::string::npos);
        return {std::stoi(text.substr(trailer + 6)), text.substr(0, trailer)};
    }
    std::string curls_error(const std::string& command) const {
        return captures_.text(prefix_ + "admin." + command + ".err");
    }

  private:
    Captures& captures_;
    std::string prefix_;
};

/// The member's state as `mntr` has it.
ServerState expected_state(const Ensemble& ensemble, const Told& reported) {
    const bool in_ensemble = reported.mode == leader || reported.mode == follower;
    ServerState state{.mode = reported.mode,
                      .synced_followers = reported.synced_followers,
                      .synced_non_voting_followers = reported.synced_non_voting};
    if (reported.mode != not_serving) state.version = ensemble.version;
    if (in_ensemble) state.quorum_size = static_cast<int>(ensemble.voters.size());
    return state;
}

void check_state(const ServerState& state, const ServerState& expected) {
    CHECK(state.mode == expected.mode);
    CHECK(state.version == expected.version);
    CHECK(state.quorum_size == expected.quorum_size);
    CHECK(state.synced_followers == expected.synced_followers);
    CHECK(state.synced_non_voting_followers == expected.synced_non_voting_followers);
}

void check_words(const Reader& reader, const Ensemble& ensemble, const Told& reported) {
    CHECK(parse_ruok(reader.word("ruok")) == true);  // also where it does not serve

    const auto mntr = parse_mntr(reader.word("mntr"));
    REQUIRE(mntr);
    check_state(*mntr, expected_state(ensemble, reported));

    const auto srvr = parse_srvr(reader.word("srvr"));
    REQUIRE(srvr);
    CHECK(srvr->told_by == "srvr");
    CHECK(srvr->mode == reported.mode);
    CHECK(srvr->version == mntr->version);
    CHECK(srvr->outstanding_requests == mntr->outstanding_requests);
    const auto zxid = reported.mode == not_serving ? std::nullopt : std::optional(reported.zxid);
    CHECK(srvr->zxid == zxid);

    // Nobody asks isro: it says no more than the mode does.
    const auto isro = reader.word("isro");
    CHECK(isro == (reported.mode == not_serving ? "null"
                   : reported.mode == read_only ? "ro"
                                                : "rw"));
}

void check_voters(const std::vector<ListedServer>& voters, const Ensemble& ensemble) {
    REQUIRE(voters.size() == ensemble.voters.size());
    for (std::size_t i = 0; i < voters.size(); ++i) {
        const auto id = ensemble.voters[i];
        CHECK(voters[i].id == id);
        CHECK(voters[i].address == fmt::format("127.0.0.1:2183{0}:2184{0}", id));
        CHECK(voters[i].participant);
    }
}

void check_conf(const Reader& reader, const Ensemble& ensemble, const Told& reported) {
    const auto conf = parse_conf(reader.word("conf"));
    if (reported.mode == not_serving) {
        REQUIRE(!conf);
        CHECK(conf.error().reason == Reason::unavailable);
        return;
    }
    REQUIRE(conf);
    CHECK(conf->server_id == (reported.mode == standalone ? 0 : reported.number));
    CHECK(conf->tick_time == 2s);
    CHECK(conf->sync_limit == 5);
    CHECK(conf->version == ensemble.config_version);
    check_voters(conf->servers, ensemble);
    for (std::size_t i = 0; i < conf->servers.size(); ++i) {
        const auto& server = conf->servers[i];
        CHECK(server.client ==
              (ensemble.names_clients ? fmt::format("127.0.0.1:2181{}", server.id - 1) : ""));
        CHECK(server.weight ==
              (ensemble.weights.empty() ? std::nullopt : std::optional(ensemble.weights[i])));
        CHECK(server.group.has_value() == !ensemble.weights.empty());
    }
}

/// The AdminServer's `leader` and `ruok`, which nobody asks: they say no more than monitor does.
boost::json::object unasked(const Reader& reader, const std::string& command) {
    const auto [status, body] = reader.admin(command);
    CHECK(status == 200);  // whatever it says
    return boost::json::parse(body).as_object();
}

void check_admin(const Reader& reader, const Ensemble& ensemble, const Told& reported) {
    auto expected = expected_state(ensemble, reported);
    const bool leads = ensemble.leader == reported.number;
    if (leads && reported.mode == not_serving) {
        // With leaderServes=no, only the AdminServer says that it leads.
        expected = expected_state(ensemble, {reported.number, leader, reported.zxid, 2, 0});
    }
    const auto monitor = reader.admin("monitor");
    const auto state = parse_admin_monitor(monitor.status, monitor.body);
    REQUIRE(state);
    CHECK(state->told_by == "AdminServer");
    check_state(*state, expected);
    CHECK(monitor.status == (expected.mode == not_serving ? 500 : 200));

    const auto view = reader.admin("voting_view");
    const auto voters = parse_admin_voting_view(view.status, view.body);
    if (expected.mode == not_serving) {
        REQUIRE(!voters);
        CHECK(voters.error().reason == Reason::unavailable);
    } else {
        REQUIRE(voters);
        check_voters(*voters, ensemble);
    }

    const auto ruok = unasked(reader, "ruok");
    CHECK(ruok.at("error").is_null() == (expected.mode != not_serving));
    const auto who = unasked(reader, "leader");
    CHECK(who.at("error").is_null() == ensemble.leader.has_value());
    if (!ensemble.leader) return;
    CHECK(who.at("leader_id").as_int64() == *ensemble.leader);
    CHECK(who.at("is_leader").as_bool() == leads);
}

/// This member did not run, so the captures of its answers are empty.
void check_gone(const Reader& reader) {
    CHECK(parse_ruok(reader.word("ruok")).error().reason == Reason::closed);
    CHECK(parse_mntr(reader.word("mntr")).error().reason == Reason::closed);
    CHECK(parse_srvr(reader.word("srvr")).error().reason == Reason::closed);
    CHECK(parse_conf(reader.word("conf")).error().reason == Reason::closed);
    CHECK(reader.word("isro").empty());
    for (const auto* command : {"monitor", "voting_view", "leader", "ruok"}) {
        CHECK(reader.curls_error(command).contains("Failed to connect"));
        const auto [status, body] = reader.admin(command);
        CHECK(status == 0);
        CHECK(parse_admin_monitor(status, body).error().reason == Reason::protocol);
        CHECK(parse_admin_voting_view(status, body).error().reason == Reason::protocol);
    }
}

void check(Captures& captures, const Ensemble& ensemble) {
    for (const auto& reported : ensemble.members) {
        CAPTURE(ensemble.name, reported.number);
        const Reader reader(captures, ensemble, reported.number);
        check_words(reader, ensemble, reported);
        check_conf(reader, ensemble, reported);
        check_admin(reader, ensemble, reported);
    }
    for (const int number : ensemble.gone) {
        CAPTURE(ensemble.name, number);
        check_gone(Reader(captures, ensemble, number));
    }
}

void check(const Ensemble& ensemble) {
    Captures captures;
    check(captures, ensemble);
}

/// This capture has no answers of an AdminServer. It has one to `stat`, which is `srvr` and a list
/// of clients.
void check_standalone(Captures& captures) {
    const Ensemble alone{
        .name = "standalone", .members = {{1, standalone}}, .voters = {}, .config_version = {}};
    const Reader reader(captures, alone, 1);
    check_words(reader, alone, alone.members.front());
    check_conf(reader, alone, alone.members.front());
    const auto stat = parse_srvr(reader.word("stat"));
    REQUIRE(stat);
    CHECK(stat->mode == standalone);
}

}  // namespace

TEST_CASE("in a healthy ensemble, one member leads two synced followers, and all have one list") {
    check(healthy);
}

TEST_CASE("3.9 answers as 3.8 does") { check(healthy_393); }

TEST_CASE("after the death of a member, there are still three voters") { check(one_down); }

TEST_CASE("a member without a quorum answers only ruok") { check(no_quorum); }

TEST_CASE("a read-only member tells its id and its limits, but no list") {
    check(no_quorum_read_only);
}

TEST_CASE("only the AdminServer of a leader with leaderServes=no tells that it leads") {
    check(leader_serves_no);
}

TEST_CASE("only conf has weights and groups") { check(weighted); }

TEST_CASE("a dynamic ensemble has a version, and the client address of each member") {
    check(dynamic);
}

TEST_CASE("a removed member goes on following, and its list does not have it") {
    check(dynamic_after_removal);
}

TEST_CASE("a standalone server has the id 0 and no list") {
    Captures captures;
    check_standalone(captures);
}

TEST_CASE("these tests read every capture") {
    Captures captures;
    for (const auto* ensemble :
         {&healthy, &healthy_393, &one_down, &no_quorum, &no_quorum_read_only, &leader_serves_no,
          &weighted, &dynamic, &dynamic_after_removal}) {
        check(captures, *ensemble);
    }
    check_standalone(captures);
    check_texts(captures);
    CHECK(captures.text("README.txt").contains("tickTime=2000 syncLimit=5"));
    CHECK(captures.unread() == std::set<std::string>{});
}

}  // namespace test_captures
