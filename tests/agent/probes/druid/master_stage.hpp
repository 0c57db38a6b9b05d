#pragma once

#include "agent/probes/heard.hpp"
#include "agent/probes/http_stand_in.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

/// A combined master that leads as Coordinator, and what a probe hears of it.
struct MasterStage {
    MasterStage() {
        master->answer("/druid/coordinator/v1/isLeader", 200, R"({"leader":true})");
        master->answer("/druid/indexer/v1/isLeader", 404, R"({"leader":false})");
        master->answer("/druid/coordinator/v1/leader", 200, "http://m1:8081");
        master->answer("/druid/indexer/v1/leader", 200, "http://m2:8081");
        master->answer("/druid/coordinator/v1/loadstatus", 200, "{}");
        master->answer("/druid/coordinator/v1/loadqueue?simple", 200, "{}");
        master->redirect("/druid/indexer/v1/workers", "http://m2:8081/druid/indexer/v1/workers");
        master->answer("/status/properties", 200,
                       R"({"druid.zk.service.sessionTimeoutMs":"6000"})");
        master->answer("/druid/coordinator/v1/duties", 200,
                       R"({"dutyGroups":[{"name":"x","period":"PT5S"}]})");
        master->answer("/druid/coordinator/v1/servers?simple", 200,
                       R"([{"host":"h1:8083","type":"historical"}])");
        master->answer("/druid/coordinator/v1/cluster", 200,
                       R"({"broker":[{"host":"b1","plaintextPort":8082}]})");
    }

    void stop_leading() {
        master->answer("/druid/coordinator/v1/isLeader", 404, R"({"leader":false})");
        for (const auto* path :
             {"loadstatus", "loadqueue?simple", "duties", "servers?simple", "cluster"}) {
            const auto whole = std::string("/druid/coordinator/v1/") + path;
            master->redirect(whole, "http://m2:8081" + whole);
        }
    }

    std::shared_ptr<MasterProbe> start(const std::vector<cluster::Role>& roles,
                                       config::PollInterval leads = on_demand,
                                       std::optional<config::PollInterval> listing = {}) {
        using enum cluster::Role;
        using config::Poll;
        const Dependencies dependencies{.gates = gates,
                                        .caller = {.sender = Sender::poll,
                                                   .has_quorum = [this] { return quorum; },
                                                   .is_command = false},
                                        .is_led = [this](cluster::Role) { return is_led; },
                                        .is_any_missing = [this] { return is_any_missing; },
                                        .lists_processes = listing.has_value()};
        cluster::Master node{{.node = address_of_url(master->url()), .url = master->url()}};
        for (const auto role : roles) node.roles[static_cast<std::size_t>(role)].emplace();
        auto probe = make_probe<MasterProbe>(
            heard_by({.loop = loop, .timeout = timeout},
                     {coordinator_leads.sink(checks::is_leader<coordinator>),
                      coordinator_leader.sink(checks::named_leader<coordinator>),
                      coordinator_request.sink(checks::leaders_work<coordinator>),
                      overlord_leads.sink(checks::is_leader<overlord>),
                      overlord_leader.sink(checks::named_leader<overlord>),
                      overlord_request.sink(checks::leaders_work<overlord>),
                      properties.sink(checks::master_properties), duties.sink(checks::duties),
                      servers.sink(checks::coordinator_servers), queues.sink(checks::load_queues),
                      listed.sink(checks::coordinator_processes)},
                     {{&Poll::master, leads},
                      {&Poll::master_slow, slow},
                      {&Poll::processes, listing.value_or(on_demand)}}),
            std::make_shared<Dependencies>(dependencies), node);
        probe->start();
        return probe;
    }

    milliseconds timeout = 2s;
    config::PollInterval slow = on_demand;
    net::Loop loop;
    Gates gates{loop};
    std::unique_ptr<HttpStandIn> master = std::make_unique<HttpStandIn>(loop);
    bool quorum = true;
    bool is_led = true;  ///< in each role, by this or another master
    bool is_any_missing = false;
    Heard<bool> coordinator_leads;
    Heard<bool> overlord_leads;
    Heard<cluster::NamedLeader> coordinator_leader;
    Heard<cluster::NamedLeader> overlord_leader;
    Heard<cluster::LeaderRequest> coordinator_request;
    Heard<cluster::LeaderRequest> overlord_request;
    Heard<cluster::DruidProperties> properties;
    Heard<cluster::Duties> duties;
    Heard<cluster::LoadQueues> queues;
    Heard<cluster::ServersSeen> servers;
    Heard<cluster::Announcements> listed;
};

/// Often enough for a test to see many in a moment.
inline constexpr config::PollInterval often{.interval = 10ms, .fast = 10ms};

}  // namespace druidwatch::probes::druid
