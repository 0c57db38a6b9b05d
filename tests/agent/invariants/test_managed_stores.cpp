#include <set>

#include "judged.hpp"

// Managed services and clusters that can't be run in a test. Their nodes answer as the public
// documentation of each product says. No alert may fire while they are well.

namespace test_managed_stores {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::DatabaseState;
using cluster::Product;
using invariants::State;

namespace {

using Complaints = std::set<std::string>;

/// The invariants of the store that do not hold or are unknown, and TargetUnknown if it fires.
Complaints complaints(const Scene& scene) {
    Complaints names;
    for (const auto& row : invariants::catalog()) {
        const bool is_of_store = row.id.tier == Tier::metadata;
        if (!is_of_store && row.id.name != "TargetUnknown") continue;
        for (const auto& verdict : verdicts_of(row, scene)) {
            const bool complains =
                verdict.state == State::violated || (is_of_store && verdict.state != State::holds);
            if (!complains) continue;
            UNSCOPED_INFO(row.id.name << " " << verdict.node << ": " << verdict.text);
            names.emplace(row.id.name);
        }
    }
    return names;
}

/// Druid uses the first node. Both nodes answer several times.
Complaints complaints_about(const DatabaseState& first, const DatabaseState& second) {
    Scene scene;
    for (const auto when : {1s, 3s, 5s}) {
        scene.at(when).says_database("pg1", first).says_database("pg2", second);
        scene.endpoint_leads_to("pg1");
    }
    return complaints(scene);
}

/// AWS, "Aurora MySQL–specific information_schema tables": a reader has a lag in milliseconds and
/// no channel.
DatabaseState reader_of_aurora(Product product, const std::string& identity) {
    return {.product = product,
            .standby = true,
            .identity = identity,
            .channels = {cluster::shared_storage(0.018)},
            .druid_sessions = 0};
}

DatabaseState writer_of_aurora(Product product, const std::string& identity) {
    return {.product = product, .writable = true, .identity = identity, .druid_sessions = 8};
}

}  // namespace

TEST_CASE("Aurora with a reader is well, and says so after a failover, too") {
    const auto product = GENERATE(Product::mysql, Product::postgresql);
    // Aurora PostgreSQL does not tell its system identifier.
    const std::string one = product == Product::mysql ? "uuid-1" : "/1795510436.656137";
    const std::string two = product == Product::mysql ? "uuid-2" : "/1795510499.112233";
    CHECK(complaints_about(writer_of_aurora(product, one), reader_of_aurora(product, two)).empty());

    Scene scene;
    scene.at(1s).says_database("pg1", writer_of_aurora(product, one));
    scene.says_database("pg2", reader_of_aurora(product, two));
    // Both servers restart, and change their roles.
    scene.at(3s).fails_database("pg1", Reason::refused).fails_database("pg2", Reason::refused);
    for (const auto when : {20s, 22s, 24s}) {
        auto writer = writer_of_aurora(product, two + "4");
        if (when == 20s) writer.druid_sessions = 0;  // Druid still looks for it
        scene.at(when).says_database("pg2", writer);
        scene.says_database("pg1", reader_of_aurora(product, one + "5"));
        scene.endpoint_leads_to("pg2");
    }
    CHECK(complaints(scene) == Complaints{"FailedOver"});
}

TEST_CASE("RDS for MySQL with a read replica is well") {
    // AWS, "Updating read replicas with MySQL" and "Using GTID-based replication": the replica is
    // read-only, and GTIDs are off, unless somebody changes that.
    const DatabaseState source{
        .product = Product::mysql, .writable = true, .identity = "uuid-1", .druid_sessions = 8};
    const DatabaseState replica{
        .product = Product::mysql,
        .standby = true,
        .identity = "uuid-2",
        .channels = {{.receives = true, .status = "streaming", .behind = 0s}},
        .druid_sessions = 0};
    CHECK(complaints_about(source, replica).empty());
}

TEST_CASE("a service with one address has no failover candidate, and nothing else is wrong") {
    // RDS Multi-AZ and Cloud SQL with high availability: nobody can ask the standby.
    Scene scene;
    scene.view().metadata->nodes.pop_back();
    auto only = primary_state("pg1", 0x3000000, 1);
    only.clients.clear();
    only.druid_sessions = 8;
    scene.at(1s).says_database("pg1", only).endpoint_leads_to("pg1");
    CHECK(complaints(scene) == Complaints{"NoFailoverCandidate"});
    // During a failover, the address leads to nobody, and then to the standby. It is the same node,
    // with a new start time.
    scene.at(3s).fails_database("pg1", Reason::refused).fails_endpoint(Reason::refused);
    only.identity += "-later";
    scene.at(60s).says_database("pg1", only).endpoint_leads_to("pg1");
    CHECK(complaints(scene) == Complaints{"NoFailoverCandidate"});
}

TEST_CASE("Percona XtraDB Cluster is well, whichever member a proxy leads to") {
    // Percona, "Index of wsrep status variables". ProxySQL leads to one writer of its hostgroup.
    const auto member = [](const std::string& name) {
        return DatabaseState{.product = Product::mysql,
                             .writable = true,
                             .lineage = "b2e0ad24-0d9e-11ef-a0b0-0242ac110002",
                             .identity = "uuid-" + name,
                             .group = cluster::Group{.id = "b2e0ad24-0d9e-11ef-a0b0-0242ac110002",
                                                     .view = "7",
                                                     .size = 3,
                                                     .reachable = 3,
                                                     .quorum = true,
                                                     .multi_primary = true,
                                                     .state = "Synced",
                                                     .name = name + ":3306",
                                                     .members = {"a:3306", "b:3306", "c:3306"}},
                             .druid_sessions = 8};
    };
    CHECK(complaints_about(member("a"), member("b")).empty());
    CHECK(complaints_about(member("b"), member("a")).empty());
}

TEST_CASE("a provider's standby is not missed, and its failover is measured") {
    Scene scene;
    auto& store = *scene.view().metadata;
    store.nodes.pop_back();
    store.manager = config::ManagerKind::provider;
    auto only = primary_state("pg1", 0x3000000, 1);
    only.product = GENERATE(Product::postgresql, Product::mysql);
    only.druid_sessions = 8;
    scene.at(1s).says_database("pg1", only).at(3s).fails_database("pg1", Reason::timed_out);
    scene.at(5s).says_database("pg1", only).endpoint_leads_to("pg1");
    CHECK(complaints(scene).empty());
    scene.at(7s).fails_database("pg1", Reason::timed_out);
    if (only.product == Product::postgresql) only.identity += "-later";
    scene.at(65s).says_database("pg1", only).at(67s).says_database("pg1", only);
    REQUIRE(store.failovers.size() == 1);
    CHECK(store.failovers.front().gap() == 1min);
}

}  // namespace test_managed_stores
