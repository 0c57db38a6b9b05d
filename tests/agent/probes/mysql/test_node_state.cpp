#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "probes/mysql/replica_channels.hpp"
#include "told_text.hpp"

namespace test_mysql_node_state {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::probes::mysql;
using cluster::DatabaseState;
using cluster::Product;

namespace {

NodeAnswers told_by(const std::string& node) {
    return reported_in(capture("databases/" + node + ".told.txt"));
}

DatabaseState state_of(const NodeAnswers& reported) {
    const auto state = parse_node_state(reported);
    REQUIRE(state);
    return *state;
}

void set(NodeAnswers& reported, Part part, std::string_view column, std::string value) {
    auto& rows = reported.rows.at(part);
    const auto at = std::ranges::find(rows.columns, column);
    REQUIRE(at != rows.columns.end());
    rows.cells[0][static_cast<std::size_t>(at - rows.columns.begin())] = std::move(value);
}

/// A replica of MariaDB 10.11 whose status is another that was captured.
NodeAnswers replica_with(const std::string& status) {
    auto reported = told_by("my1011-replica");
    reported.rows[Part::replicas] = rows_of(capture("databases/" + status + ".replica.txt"));
    return reported;
}

/// A node of MySQL 9.7, as it was captured before its group was started.
NodeAnswers mysql97(std::string read_only = "0") {
    NodeAnswers reported;
    reported.rows[Part::identity] = rows_of(
        "version: 9.7.4-2|account: mon@%|server_uuid: "
        "87c56cc1-e7af-11f1-8821-02fc00000001|hostname: vm|port: 33411|read_only: " +
        read_only + "|super_read_only: " + read_only +
        "|offline_mode: 0|gtid_mode: ON|executed: "
        "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1-6");
    // A set holds colons: the field above ended at its first.
    set(reported, Part::identity, "executed", "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1-6");
    return reported;
}

}  // namespace

TEST_CASE("a primary of MariaDB is writable and has no source") {
    const auto primary = state_of(told_by("my1011-primary"));
    CHECK(primary.product == Product::mariadb);
    CHECK(primary.version == "10.11.19");
    CHECK(primary.writable);
    CHECK(!primary.standby);
    CHECK(primary.identity == "1@vm:23401");
    CHECK(primary.address == "vm:23401");
    CHECK(primary.lineage.empty());
    CHECK(primary.applied == cluster::GtidPosition::parse("0-1-8"));
    CHECK(!primary.executed);
    CHECK(primary.channels.empty());
    CHECK(!primary.group);
    CHECK(!primary.synchronous);
    CHECK(primary.hidden.empty());
    CHECK(primary.druid_sessions == 0);
}

TEST_CASE("a replica of MariaDB streams, and with the grant it shows Druid's sessions") {
    const auto replica = state_of(told_by("my1011-replica"));
    CHECK(replica.standby);
    CHECK(!replica.writable);
    REQUIRE(replica.channels.size() == 1);
    CHECK(replica.channels[0] == cluster::Channel{.receives = true,
                                                  .status = "streaming",
                                                  .behind = 0s,
                                                  .source_host = "127.0.0.1",
                                                  .source_port = 23401});
    CHECK(replica.errant.empty());
    CHECK(!replica.delay);
    CHECK(replica.druid_sessions == 1);
    CHECK(replica.hidden_sessions.empty());
}

TEST_CASE("without a grant, replication is unknown, not broken, and the grant is named") {
    auto reported = told_by("my1011-replica-without-grant");
    reported.missing[Part::replicas] = "GRANT SLAVE MONITOR ON *.* TO 'bare'@'127.0.0.1'";
    const auto state = state_of(reported);
    CHECK(state.standby);
    CHECK(state.channels.empty());
    CHECK(state.hidden == "GRANT SLAVE MONITOR ON *.* TO 'bare'@'127.0.0.1'");
    CHECK(!state.druid_sessions);
    CHECK(state.hidden_sessions == "GRANT PROCESS ON *.* TO 'bare'@'127.0.0.1'");
}

TEST_CASE("if the agent uses Druid's user, Druid's sessions are unknown") {
    auto reported = told_by("my1011-replica");
    set(reported, Part::sessions, "is_ours", "1");
    const auto state = state_of(reported);
    CHECK(!state.druid_sessions);
    CHECK(state.hidden_sessions == "the agent needs a database user of its own, not Druid's");
}

TEST_CASE("MariaDB 11.8 and MySQL 9.7 have other column names for the state of a replica") {
    const auto of = [](const std::string& fixture) {
        const auto read =
            parse_replicas(rows_of(capture("databases/" + fixture + ".replicas.txt")));
        REQUIRE(read);
        REQUIRE(read->size() == 1);
        return (*read)[0].channel;
    };
    const auto maria = of("my118-replica");
    CHECK(maria.receives);
    CHECK(maria.applies);
    CHECK(maria.source_port == 33421);
    const auto mysql = of("my97-replica");
    CHECK(mysql.receives);
    CHECK(mysql.applies);
    CHECK(mysql.source_host == "127.0.0.1");
    CHECK(mysql.source_port == 33411);
}

TEST_CASE("a stopped thread is named, with its error if the server reports one") {
    const auto channel = [](const std::string& fixture) {
        return state_of(replica_with(fixture)).channels.at(0);
    };
    const auto deaf = channel("my1011-io-stopped");
    CHECK(!deaf.receives);
    CHECK(deaf.applies);
    CHECK(deaf.status == "stopped");
    const auto idle = channel("my1011-sql-stopped");
    CHECK(idle.receives);
    CHECK(!idle.applies);
    CHECK(idle.status == "stopped without an error");
    const auto conflict = channel("my1011-conflict");
    CHECK(conflict.receives);
    CHECK(!conflict.applies);
    CHECK(conflict.status.starts_with("1950: An attempt was made to binlog GTID 0-1-39"));
    const auto diverged = channel("my1011-diverged");
    CHECK(!diverged.receives);
    CHECK(diverged.status.starts_with("stopped (1236: Got fatal error 1236 from master"));
    const auto duplicate = channel("my97-duplicate-key");
    CHECK(duplicate.status.starts_with("1062: Coordinator stopped"));
    // As MySQL 9.7 says while it looks for a source that was frozen.
    auto looking = replica_with("my1011-io-stopped");
    set(looking, Part::replicas, "Slave_IO_Running", "Connecting");
    CHECK(!state_of(looking).channels.at(0).receives);
    CHECK(state_of(looking).channels.at(0).status == "connecting");
}

TEST_CASE(
    "transactions that a replica wrote itself are errant, but not those of a former primary") {
    auto reported = replica_with("my1011-errant");
    set(reported, Part::identity, "binlog_pos", "0-2-39");
    set(reported, Part::identity, "slave_pos", "0-1-38");
    set(reported, Part::identity, "current_pos", "0-2-39");
    CHECK(state_of(reported).errant == "0-2-39");
    CHECK(state_of(reported).applied == cluster::GtidPosition::parse("0-2-39"));
    auto& identity = reported.rows.at(Part::identity);
    identity.columns.emplace_back("binlog_state");
    identity.cells[0].emplace_back("0-1-38,0-2-39,7-1-5,7-2-4");
    CHECK(state_of(reported).written == cluster::GtidPosition::parse("0-2-39,7-2-4"));

    // Its new source took the transaction for the place to read on from.
    set(reported, Part::replicas, "Gtid_IO_Pos", "0-2-39");
    CHECK(state_of(reported).errant.empty());
    // Not while the source refuses it.
    set(reported, Part::replicas, "Slave_IO_Running", "No");
    CHECK(state_of(reported).errant == "0-2-39");

    // Applied from the source later on, in the same domain.
    set(reported, Part::identity, "slave_pos", "0-1-40");
    CHECK(state_of(reported).errant.empty());
}

TEST_CASE("a promoted replica whose threads were only stopped is not a standby") {
    auto reported = told_by("my1011-replica");
    set(reported, Part::identity, "read_only", "0");
    set(reported, Part::replicas, "Slave_IO_Running", "No");
    set(reported, Part::replicas, "Slave_SQL_Running", "No");
    CHECK(!state_of(reported).standby);
    CHECK(state_of(reported).writable);
    set(reported, Part::identity, "read_only", "1");
    CHECK(state_of(reported).standby);
    CHECK(state_of(reported).channels.size() == 1);
}

TEST_CASE("later versions write read_only as a word, and only OFF means writable") {
    auto reported = told_by("my1011-primary");
    for (const auto* word : {"1", "ON", "NO_LOCK", "NO_LOCK_NO_ADMIN"}) {
        set(reported, Part::identity, "read_only", word);
        CHECK(!state_of(reported).writable);
        CHECK(state_of(reported).standby);
    }
    set(reported, Part::identity, "read_only", "OFF");
    CHECK(state_of(reported).writable);
}

TEST_CASE("MySQL reports its uuid and its transactions, and three settings make it not writable") {
    auto reported = mysql97();
    const auto state = state_of(reported);
    CHECK(state.product == Product::mysql);
    CHECK(state.version == "9.7.4");
    CHECK(state.identity == "87c56cc1-e7af-11f1-8821-02fc00000001");
    CHECK(state.writable);
    REQUIRE(state.executed);
    CHECK(state.executed->size() == 6);
    for (const auto* fence : {"read_only", "super_read_only", "offline_mode"}) {
        auto fenced = reported;
        set(fenced, Part::identity, fence, "1");
        CHECK(!state_of(fenced).writable);
    }
    set(reported, Part::identity, "gtid_mode", "OFF");
    CHECK(!state_of(reported).executed);
}

TEST_CASE("a delay on purpose is told") {
    auto reported = mysql97("1");
    reported.rows[Part::replicas] = rows_of(capture("databases/my97-replica.replicas.txt"));
    set(reported, Part::replicas, "SQL_Delay", "3600");
    CHECK(state_of(reported).delay == 3600s);
}

TEST_CASE("semi-synchronous replication can wait for a replica, or go on without one") {
    const auto commits = [](const std::string& status) {
        auto reported = told_by("my1011-primary");
        set(reported, Part::settings, "rpl_semi_sync_master_enabled", "1");
        net::Rows rows{.columns = {"Variable_name", "Value"}};
        auto text = capture("databases/my1011-semi-sync-" + status + ".status.txt");
        std::string_view rest = text;
        for (auto line = take_line(rest); !line.empty();) {
            const auto split = split_at_first(line, '|');
            const auto figure = split_at_first(split ? split->before : line, '=');
            rows.cells.push_back({std::string(figure->before), std::string(figure->after)});
            line = split ? split->after : std::string_view{};
        }
        reported.rows[Part::status] = rows;
        const auto state = state_of(reported);
        REQUIRE(state.synchronous);
        return *state.synchronous;
    };
    CHECK(commits("on") == cluster::SynchronousCommits{.configured = true, .acknowledging = 1});
    CHECK(commits("stalls") == cluster::SynchronousCommits{.configured = true, .acknowledging = 0});
    CHECK(commits("degraded") ==
          cluster::SynchronousCommits{.configured = true, .acknowledging = 0, .degraded = true});
}

TEST_CASE("a member of Galera can write as long as it has a quorum") {
    const auto synced = state_of(told_by("my1011-galera"));
    CHECK(synced.writable);
    CHECK(!synced.standby);
    REQUIRE(synced.group);
    CHECK(synced.group->size == 3);
    CHECK(synced.lineage == synced.group->id);
    CHECK(synced.lineage.size() == 36);
    CHECK(!synced.flow_paused);
    auto reported = told_by("my1011-galera");
    reported.rows.at(Part::status).cells.push_back({"wsrep_flow_control_paused_ns", "2500"});
    CHECK(state_of(reported).flow_paused == 2500ns);
    const auto alone = state_of(told_by("my1011-galera-no-quorum"));
    CHECK(!alone.writable);
    CHECK(alone.standby);
    CHECK(!alone.group->quorum);
    CHECK(alone.lineage == synced.lineage);
    REQUIRE(alone.channels.size() == 1);
    CHECK(alone.channels[0].status == "Initialized, non-Primary");
}

TEST_CASE("a replica that still has the settings of a removed group is an ordinary replica") {
    auto reported = mysql97("1");
    reported.rows[Part::replicas] = rows_of(capture("databases/my97-replica.replicas.txt"));
    reported.rows[Part::settings] = rows_of("group_replication_group_name: aaaa");
    reported.rows[Part::group] = rows_of("MEMBER_ID: |MEMBER_STATE: OFFLINE|MEMBER_ROLE: ");
    const auto state = state_of(reported);
    CHECK(state.standby);
    CHECK(!state.group);
    CHECK(state.channels.size() == 1);
    CHECK(state.channels[0].receives);
    CHECK(state.lineage.empty());
    set(reported, Part::replicas, "Replica_IO_Running", "No");
    CHECK(!state_of(reported).group);
}

TEST_CASE("a member of Galera is recognised even if wsrep_on is off for new sessions") {
    auto reported = told_by("my1011-galera");
    set(reported, Part::settings, "wsrep_on", "0");
    CHECK(state_of(reported).group);
    // A server that was started with wsrep_on=OFF is not connected to a cluster.
    auto& status = reported.rows[Part::status];
    std::erase_if(status.cells, [](const auto& row) { return row[0] == "wsrep_connected"; });
    CHECK(!state_of(reported).group);
}

TEST_CASE("a member of Percona XtraDB Cluster is recognised even after the others removed it") {
    auto reported = mysql97();
    set(reported, Part::identity, "version", "8.0.36-28.1");
    // There is no global wsrep_on.
    reported.rows[Part::settings] = rows_of("wsrep_provider: /usr/lib/galera4/libgalera_smm.so");
    reported.rows[Part::status] = rows_of(
        "wsrep_connected: ON|wsrep_ready: ON|wsrep_cluster_status: Primary|wsrep_local_state: 4");
    const auto member = state_of(reported);
    REQUIRE(member.group);
    CHECK(member.group->quorum);
    CHECK(member.writable);
    reported.rows[Part::status] = rows_of(
        "wsrep_connected: OFF|wsrep_ready: OFF|wsrep_cluster_status: Disconnected|"
        "wsrep_local_state: 5");
    const auto voted_out = state_of(reported);
    REQUIRE(voted_out.group);
    CHECK(!voted_out.group->quorum);
    CHECK(!voted_out.writable);
}

TEST_CASE("a reader of Aurora has no channel, but all data of the writer") {
    auto reported = mysql97();
    reported.rows[Part::identity].columns.emplace_back("innodb_read_only");
    reported.rows[Part::identity].cells[0].emplace_back("1");
    reported.rows[Part::settings] = rows_of("aurora_version: 3.04.0");
    const auto reader = state_of(reported);
    CHECK(!reader.writable);
    CHECK(reader.channels.at(0).receives);
    CHECK(!reader.channels.at(0).behind);
    CHECK(!reader.executed);
    reported.rows[Part::storage] = rows_of("behind: 2018.5");
    CHECK(state_of(reported).channels.at(0).behind == 2s);
    CHECK(state_of(mysql97("1")).channels.empty());
}

TEST_CASE("a writer of Aurora is a primary without a channel") {
    auto reported = mysql97();
    reported.rows[Part::identity].columns.emplace_back("innodb_read_only");
    reported.rows[Part::identity].cells[0].emplace_back("0");
    reported.rows[Part::settings] = rows_of("aurora_version: 3.04.0");
    // The row of the writer in information_schema.replica_host_status.
    reported.rows[Part::storage] = rows_of("behind: 0");
    const auto writer = state_of(reported);
    CHECK(writer.writable);
    CHECK(!writer.standby);
    CHECK(writer.channels.empty());
    CHECK(writer.executed);
}

TEST_CASE("a replica without GTIDs reports its lag in seconds") {
    auto reported = mysql97("1");
    reported.rows[Part::replicas] = rows_of(capture("databases/my97-replica.replicas.txt"));
    set(reported, Part::identity, "gtid_mode", "OFF");
    set(reported, Part::replicas, "Seconds_Behind_Source", "85");
    CHECK(!state_of(reported).executed);
    CHECK(state_of(reported).channels.at(0).behind == 85s);
    set(reported, Part::replicas, "Seconds_Behind_Source", "");
    CHECK(!state_of(reported).channels.at(0).behind);
}

TEST_CASE("a restarted member of Group Replication is not read-only, but can't write") {
    auto reported = mysql97();
    reported.rows[Part::settings] = rows_of(
        "group_replication_group_name: aaaa|"
        "group_replication_single_primary_mode: ON");
    reported.rows[Part::group] = rows_of(
        "MEMBER_ID: 87c56cc1-e7af-11f1-8821-02fc00000001|"
        "MEMBER_STATE: OFFLINE|MEMBER_ROLE: ");
    const auto state = state_of(reported);
    CHECK(!state.writable);
    CHECK(state.standby);
    CHECK(state.lineage == "aaaa");
    CHECK(state.channels.at(0).name == "group_replication_applier");
    CHECK(state.channels.at(0).status == "OFFLINE");
    CHECK(state.group->writes_alone);
}

TEST_CASE("an endpoint tells the name of its group, and only the node what the group says") {
    auto reported = mysql97();
    reported.rows[Part::settings] = rows_of("group_replication_group_name: aaaa");
    CHECK(state_of(reported).lineage == "aaaa");
    CHECK(!state_of(reported).group);
    // The same answers from a node that may not show its group.
    reported.missing[Part::group] = "GRANT SELECT ON performance_schema.* TO 'mon'@'%'";
    CHECK(state_of(reported).lineage.empty());
    CHECK(state_of(reported).hidden == reported.missing[Part::group]);
}

TEST_CASE("a node without an identity is a failure") {
    CHECK(!parse_node_state({}));
    for (const auto* column : {"version", "hostname", "port", "read_only"}) {
        auto reported = told_by("my1011-primary");
        set(reported, Part::identity, column, "");
        CAPTURE(column);
        const auto state = parse_node_state(reported);
        REQUIRE(!state);
        CHECK(state.error().reason == Reason::protocol);
    }
    auto reported = told_by("my1011-replica");
    reported.rows[Part::replicas].columns[0] = "Connection";
    std::ranges::replace(reported.rows[Part::replicas].columns, "Slave_IO_Running", "X");
    CHECK(!parse_node_state(reported));
}

TEST_CASE("random rows do not break the reader of MySQL node states") {
    survive_mutations(
        {capture("databases/my1011-replica.told.txt"), capture("databases/my1011-primary.told.txt"),
         capture("databases/my1011-replica-without-grant.told.txt")},
        [](const std::string& text) { (void)parse_node_state(reported_in(text)); });
}

}  // namespace test_mysql_node_state
