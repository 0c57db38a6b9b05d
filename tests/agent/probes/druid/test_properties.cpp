#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/properties.hpp"

namespace test_properties {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;

TEST_CASE("the properties of a master have its ZooKeeper, session timeout and metadata store") {
    const auto answer = captured_http("druid/healthy33.leader.status-properties.txt");
    const auto reported = parse_properties(answer.status, answer.body);
    REQUIRE(reported);
    CHECK(reported->session_timeout == 6s);
    CHECK(reported->base_path == "/druid");
    CHECK(reported->zookeeper == "127.0.0.1:21921,127.0.0.1:21922,127.0.0.1:21923");
    CHECK(reported->connect_uri == "jdbc:postgresql://127.0.0.1:25432/druid");
}

TEST_CASE("a property that is not set has Druid's default") {
    const auto reported = parse_properties(200, "{}");
    REQUIRE(reported);
    CHECK(reported->session_timeout == 30s);
    CHECK(reported->base_path == "/druid");
    CHECK(reported->zookeeper == "localhost");
    CHECK(reported->connect_uri.empty());
    CHECK(!reported->task_queue_size);
    CHECK(parse_properties(200, R"({"druid.indexer.queue.maxSize":"30"})")->task_queue_size == 30U);
    CHECK(parse_properties(200, R"({"druid.zk.paths.base":"druid/a/"})")->base_path == "/druid/a");
    CHECK(parse_properties(200, R"({"druid.zk.service.enabled":"false"})")->zookeeper.empty());
    CHECK(parse_properties(200, R"({"druid.zk.service.sessionTimeoutMs":"-1"})")->session_timeout ==
          30s);
}

TEST_CASE("the properties of a Broker have its service, and whether it ignores some segments") {
    const auto answer = captured_http("druid/healthy33.leader.status-properties.txt");
    CHECK(parse_broker_settings(answer.status, answer.body)->watches_all);
    for (const auto* key : {"watchedTiers", "ignoredTiers", "watchedDataSources"}) {
        const auto body = fmt::format(R"({{"druid.broker.segment.{}":"[\"hot\"]"}})", key);
        CHECK(!parse_broker_settings(200, body)->watches_all);
    }
    CHECK(parse_broker_settings(200, "{}")->service == "druid/broker");
    CHECK(parse_broker_settings(200, R"({"druid.service":"druid/hot"})")->service == "druid/hot");
    CHECK(parse_broker_settings(200, R"({"druid.service":"${env:S}"})")->service.empty());
    CHECK(parse_broker_settings(200, "[]").error().reason == Reason::protocol);
}

TEST_CASE("the properties of Druid 37 are read like those of 33, and need a permission") {
    const auto answer = captured_http("druid/healthy37.standby.status-properties.txt");
    CHECK(parse_properties(answer.status, answer.body)->base_path == "/druid37");
    const auto denied = captured_http("druid/secure37.leader.status-properties.monitor.txt");
    CHECK(parse_properties(denied.status, denied.body).error().reason == Reason::not_allowed);
}

TEST_CASE("the properties of a master have its storage, discovery, time zone and host") {
    const auto answer = captured_http("druid/healthy33.leader.status-properties.txt");
    const auto reported = parse_properties(answer.status, answer.body);
    REQUIRE(reported);
    CHECK(reported->storage_type == "postgresql");
    CHECK(reported->tables_base == "druid");
    CHECK(reported->discovery == "curator");
    CHECK(reported->time_zone == "UTC");
    CHECK(reported->host == "127.0.0.1");
    CHECK(reported->plaintext_port == 18281);
    CHECK(!reported->tls_port);
    CHECK(parse_properties(200, "{}")->storage_type == "derby");
    const auto other = parse_properties(
        200, R"({"druid.metadata.storage.tables.base":"prod","druid.discovery.type":"k8s"})");
    CHECK(other->tables_base == "prod");
    CHECK(other->discovery == "k8s");
}

TEST_CASE("only open ports are read, and no port that is not set") {
    const auto ports = [](const std::string& properties) {
        const auto reported = parse_properties(200, "{" + properties + "}");
        return std::pair(reported->plaintext_port, reported->tls_port);
    };
    using Ports = std::pair<std::optional<int>, std::optional<int>>;
    CHECK(ports("") == Ports{});
    CHECK(ports(R"("druid.plaintextPort":"8081","druid.tlsPort":"8281")") == Ports{8081, {}});
    CHECK(ports(R"("druid.tlsPort":"8281","druid.enableTlsPort":"true")") == Ports{{}, 8281});
    CHECK(ports(R"("druid.plaintextPort":"8081","druid.enablePlaintextPort":"false")") == Ports{});
    CHECK(ports(R"("druid.plaintextPort":"0")") == Ports{});
    CHECK(ports(R"("druid.plaintextPort":"8081","druid.advertisedPlaintextPort":"9081")") ==
          Ports{9081, {}});
    CHECK(ports(R"("druid.port":"8089")") == Ports{8089, {}});
    CHECK(ports(R"("druid.plaintextPort":"80810")") == Ports{});
}

TEST_CASE("a reference to an environment variable is not taken for the value of a property") {
    const auto reported = parse_properties(200, R"({"druid.host":"${env:POD_IP}",
        "druid.zk.service.sessionTimeoutMs":"${env:ZK_TIMEOUT}",
        "druid.metadata.storage.connector.connectURI":"${env:JDBC_URI}",
        "druid.zk.service.host":"${env:ZK}", "druid.zk.paths.base":"${env:BASE}",
        "druid.metadata.storage.type":"${env:TYPE}",
        "druid.metadata.storage.tables.base":"${env:TABLES}"})");
    REQUIRE(reported);
    CHECK(reported->host.empty());
    CHECK(reported->connect_uri.empty());
    CHECK(reported->is_session_timeout_unknown);
    CHECK(reported->zookeeper.empty());
    CHECK(reported->base_path.empty());
    CHECK(reported->storage_type.empty());
    CHECK(reported->tables_base.empty());
}

TEST_CASE("a hidden property is unknown, and does not get Druid's default") {
    const auto hiding = [](std::string_view words) {
        return fmt::format(R"({{"druid.host":"m1","druid.server.hiddenProperties":"{}"}})", words);
    };
    const auto reported =
        parse_properties(
            200,
            hiding(GENERATE(R"([\"druid.zk\",\"Metadata\",\"pollduration\",\"indexer\",\"port\"])",
                            "${env:HIDDEN}")))
            .value();
    CHECK(reported.zookeeper.empty());
    CHECK(reported.base_path.empty());
    CHECK(reported.storage_type.empty());
    CHECK(reported.host.empty());
    CHECK(reported.is_session_timeout_unknown);
    CHECK(!reported.coordinator_path);
    CHECK(!reported.config_poll);
    CHECK(!reported.runs_tasks_without_workers);
    CHECK(parse_properties(200, hiding(R"([\"password\"])"))->zookeeper == "localhost");

    const auto broker =
        parse_broker_settings(200, hiding(R"([\"watchedTiers\",\"service\"])")).value();
    CHECK(broker.service.empty());
    CHECK(!broker.watches_all);
    CHECK(broker.usable.unreadable_setting == "druid.broker.segment.watchedTiers");
}

TEST_CASE("if the port is a reference to a variable, the host is not used, either") {
    for (const auto* port :
         {"druid.plaintextPort", "druid.port", "druid.enableTlsPort", "druid.tlsPort"}) {
        CAPTURE(port);
        const auto reported =
            parse_properties(200, fmt::format(R"({{"druid.host":"m1","{}":"${{env:P}}"}})", port));
        CHECK(reported->host.empty());
    }
    CHECK(parse_properties(200, R"({"druid.host":"m1","druid.port":"8081"})")->host == "m1");
}

TEST_CASE("on Kubernetes, the lease decides when another master can lead") {
    const auto timeout = [](const std::string& more) {
        return parse_properties(200, R"({"druid.discovery.type":"k8s")" + more + "}")
            ->session_timeout;
    };
    CHECK(timeout("") == 85s);
    CHECK(timeout(R"(,"druid.discovery.k8s.leaseDuration":"PT20S")") == 45s);
}

TEST_CASE(
    "the properties of a Coordinator have the start of its duties and the path of its latch") {
    CHECK(parse_properties(200, "{}")->start_delay == 5min);
    const auto reported = parse_properties(200, R"({"druid.coordinator.startDelay":"PT10S",
        "druid.zk.paths.coordinatorPath":"druid/leaders/"})");
    CHECK(reported->start_delay == 10s);
    CHECK(reported->coordinator_period == 1min);
    CHECK(parse_properties(200, R"({"druid.coordinator.period":"PT30M"})")->coordinator_period ==
          30min);
    CHECK(reported->coordinator_path == "/druid/leaders");
    CHECK(parse_properties(200, "{}")->coordinator_path == "");
    CHECK(!parse_properties(200, R"({"druid.zk.paths.coordinatorPath":"${env:LATCH}"})")
               ->coordinator_path);
}

TEST_CASE("a host is read without its brackets and its port") {
    const auto host = [](const std::string& written) {
        return parse_properties(200, R"({"druid.host":")" + written + R"("})")->host;
    };
    CHECK(host("master1") == "master1");
    CHECK(host("master1:8081") == "master1");
    CHECK(host("[::1]") == "::1");
    CHECK(host("[::1]:8081") == "::1");
    CHECK(host("::1") == "::1");
}

TEST_CASE("a connection URI is kept without its credentials") {
    CHECK(without_credentials("jdbc:postgresql://h1:5432,h2:5432/druid?targetServerType=primary") ==
          "jdbc:postgresql://h1:5432,h2:5432/druid?targetServerType=primary");
    CHECK(without_credentials("jdbc:mysql://druid:diurd@h1,druid:diurd@h2:3306/druid") ==
          "jdbc:mysql://h1,h2:3306/druid");
    CHECK(without_credentials("jdbc:postgresql://h/druid?user=druid&password=x&ssl=true") ==
          "jdbc:postgresql://h/druid");
    CHECK(without_credentials("jdbc:postgresql://[::1]:5432/druid?sslkey=/x&SSLPassword=y") ==
          "jdbc:postgresql://[::1]:5432/druid");
    CHECK(without_credentials("jdbc:derby://localhost:1527/var/druid;create=true;password=x") ==
          "jdbc:derby://localhost:1527/var/druid");
    CHECK(without_credentials("") == "");
}

TEST_CASE("if a secret can't be separated from the address, both are removed") {
    for (const auto* uri :
         {"jdbc:mysql://druid:s3cret/x@h/druid", "jdbc:mysql://druid:12/s3cret@h/druid",
          "jdbc:mysql://druid:12?s3cret@h/druid?a=b", "jdbc:mysql://druid:s3cret?x@h/druid",
          "jdbc:mysql://address=(host=h)(password=s3cret)/druid",
          "jdbc:mysql://(host=h,password=s3cret)/d", "jdbc:mysql://druid:s3cret", "druid:s3cret@h",
          "jdbc:postgresql://h/d?s3cret", "jdbc:mysql://u:s3cret,@h/d"}) {
        CAPTURE(uri);
        CHECK(without_credentials(uri).find("s3cret") == std::string::npos);
    }
}

TEST_CASE("properties that can't be read are not repeated in the failure") {
    const auto answer = parse_properties(200, R"("password=s3cret)");
    REQUIRE(!answer);
    CHECK(answer.error().answer.find("s3cret") == std::string::npos);
}

TEST_CASE("no bytes break the readers of properties and of connection URIs") {
    const auto body = captured_http("druid/healthy33.leader.status-properties.txt").body;
    survive_mutations({body, R"({"druid.zk.service.host":7})"},
                      [](const std::string& bytes) { (void)parse_properties(200, bytes); });
    survive_mutations({"jdbc:mysql://u@h1,u@h2:3306/druid?user=x&password=y;z"},
                      [](const std::string& uri) { (void)without_credentials(uri); });
}

TEST_CASE("a failover with Consul may take twice the TTL of the leader's session") {
    const auto takes = [](const std::string& more) {
        return parse_properties(200, R"({"druid.discovery.type":"consul")" + more + "}")
            ->session_timeout;
    };
    CHECK(takes("") == 105s);
    CHECK(takes(R"(,"druid.discovery.consul.leader.leaderSessionTtl":"PT20S")") == 55s);
    CHECK(takes(R"(,"druid.discovery.consul.service.healthCheckInterval":"PT20S")") == 145s);
}

}  // namespace test_properties
