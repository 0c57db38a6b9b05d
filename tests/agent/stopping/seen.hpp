#pragma once

#include "cluster/record_answer.hpp"
#include "model.hpp"
#include "stopping/advice.hpp"
#include "stopping/stop.hpp"
#include "support/scene.hpp"

namespace test_stop {

using namespace druidwatch;
using namespace stopping;
using test::Scene;

inline std::string label_of(const std::string& name) {
    return name[0] == 'h' || name[0] == 'w' ? name + ":1" : Scene::node(name);
}

/// What the agent learns about a model.
struct Seen {
    explicit Seen(Model its) : model(std::move(its)) {
        config.zookeeper->ensemble.clear();
        config.metadata_store = config::MetadataStore{};
        config.druid = config::Druid{};
        for (const auto& name : model.tiers["zk"])
            config.zookeeper->ensemble.push_back({name, 2181});
        for (const auto& name : model.tiers["pg"])
            config.metadata_store->nodes.push_back({.endpoint = {name, 5432}});
        for (const auto& [tier, urls] : {std::pair{"m", &config.druid->coordinators},
                                         {"b", &config.druid->brokers},
                                         {"r", &config.druid->routers}})
            std::ranges::transform(model.tiers[tier], std::back_inserter(*urls), Scene::url);
        scene.view() = cluster::empty_view(config, {}, scene.instant());
        for (const auto time : {-2s, 1s, 2s}) {
            scene.at(time);
            for (const auto& [name, health] : model.health) {
                if (health == Health::dead || health == Health::frozen) {
                    fail(name, health == Health::dead ? Reason::refused : Reason::timed_out);
                } else {
                    answer(name, health != Health::joining);
                }
            }
            for (const auto role : cluster::both_roles) scene.shows_latch(role, model.well_in("m"));
            if (time == 1s) scene.at(1500ms).sees_servers({});
        }
        list_data();
        if (!model.pods.empty()) list_pods();
    }

    void fail(const std::string& name, Reason reason) {
        if (name[0] == 'z')
            scene.fails_session(name, reason).fails_ruok(name, reason).fails_state(name, reason);
        if (name[0] == 'p') scene.fails_database(name, reason);
        if (name[0] == 'm') scene.fails_master(name, reason);
        if (name[0] == 'b') scene.fails_broker(name, reason);
        if (name[0] == 'r') scene.fails_router(name, reason);
    }

    void answer(const std::string& name, bool is_well) {
        using enum cluster::ServerMode;
        const auto leads = [&](const char* tier) {
            return model.has_quorum() && !model.well_in(tier).empty() &&
                   model.well_in(tier).front() == name;
        };
        if (name[0] == 'z' && is_well && model.has_quorum()) {
            auto state = test::state_of(leads("zk") ? leader : follower);
            transactions += 2;
            state.log_queue = {transactions,
                               model.unable_to_write.contains(name) ? 0 : transactions};
            scene.grants_session(name).says_state(name, state);
        } else if (name[0] == 'z') {
            scene.fails_session(name, Reason::closed).says_state(name, test::state_of(not_serving));
        }
        if (name[0] == 'p') answer_as_database(name, is_well);
        if (name[0] == 'm') answer_as_master(name, leads("m"));
        if (name[0] == 'b') is_well ? scene.broker_serves(name) : scene.broker_not_ready(name);
        if (name[0] == 'r')
            is_well ? scene.checks_router(name).passes_query(name)
                    : scene.checks_router(name).fails_query_through(name, Reason::unavailable);
    }

    void answer_as_master(const std::string& name, bool leads) {
        using enum cluster::StoreRead::Status;
        scene.tells(name, {.session_timeout = 30s, .host = name});
        leads ? scene.leads_both(name).works(name) : scene.denies_both(name);
        if (!leads) return;
        const cluster::StoreRead read{model.unable_to_write.contains(name) ? failed : succeeded};
        record_answer(scene.view(),
                      {cluster::checks::store_read, Scene::node(name), scene.answer(read)}, {});
    }

    std::string address_of(const std::string& name) const {
        if (model.pods.empty()) return name;
        return fmt::format("10.0.0.{}",
                           1 + std::distance(model.pods.begin(), model.pods.find(name)));
    }

    bool works_now(const std::string& name) const {
        return model.health.at(name) == Health::well || model.health.at(name) == Health::ending;
    }

    std::string sync_state_of(const std::string& name) const {
        if (model.manager == Manager::quorum && name != "pg1") return "quorum";
        const bool has_one =
            model.manager == Manager::synchronous || model.manager == Manager::strict;
        return has_one && name == "pg2" ? "sync" : "async";
    }

    cluster::DatabaseState state_of_primary() const {
        auto state = test::primary_state("pg1", 0x3000000, 1);
        state.clients.clear();
        state.shows_waits = true;
        if (model.are_tables_locked) state.waits = {{.age = 60}};
        for (const auto& name : model.tiers.at("m"))
            state.activity.push_back(
                {address_of(name), model.unable_to_write.contains(name) ? 600.0 : 1.0});
        state.synchronous = {.configured = sync_state_of("pg2") != "async", .acknowledging = 0};
        for (const auto& name : model.tiers.at("pg") | std::views::drop(1)) {
            if (!works_now(name)) continue;
            state.clients.push_back(
                {.name = name, .state = "streaming", .sync_state = sync_state_of(name)});
            if (sync_state_of(name) != "async") ++*state.synchronous->acknowledging;
        }
        return state;
    }

    void answer_as_database(const std::string& name, bool is_well) {
        const bool is_primary = name == "pg1" && is_well;
        auto state = test::standby_state(name, 0x3000000, is_well ? "streaming" : "", 1);
        state.channels.front().client_name = name;
        scene.says_database(name, is_primary ? state_of_primary() : state);
        const auto say = [&](const auto& check, auto value) {
            record_answer(scene.view(), {check, Scene::node(name), scene.answer(value)}, {});
        };
        if (model.manager == Manager::repmgr) {
            scene.view().metadata->manager = config::ManagerKind::repmgr;
            cluster::RepmgrStatus status{.is_primary = is_primary, .id = name.back() - '0'};
            for (int id = 2; !is_primary && id <= std::ssize(model.tiers["pg"]); ++id)
                status.voters.push_back(id);
            say(cluster::checks::repmgr_status, status);
        } else if (model.manager != Manager::person) {
            scene.view().metadata->manager = config::ManagerKind::patroni;
            say(cluster::checks::patroni_status,
                cluster::PatroniStatus{.is_primary = is_primary,
                                       .is_synchronous = sync_state_of(name) != "async"});
            say(cluster::checks::patroni_config,
                cluster::PatroniConfig{.is_synchronous = model.manager != Manager::patroni,
                                       .is_quorum = model.manager == Manager::quorum,
                                       .is_strict = model.manager == Manager::strict});
        }
    }

    /// Coordinator and Overlord still list the nodes that have died.
    void list_data() {
        auto& segments = details.segments.edit();
        segments.sources = {"events"};
        segments.rules.chains["_default"] = {
            {.is_forever = true, .copies = {{"hot", model.copies}}}};
        Names servers;
        std::vector<std::int64_t> bytes;
        for (const auto& name : model.tiers["h"]) {
            const auto health = model.health[name];
            auto& server = details.servers.emplace_back(
                SegmentServer{label_of(name), "hot", 10, 20, health != Health::dead,
                              CopyOnWrite(std::vector<SegmentReplica>())});
            if (health == Health::frozen) server.is_ready.reset();
            for (std::size_t id = 0; id < model.segments.size(); ++id) {
                if (model.segments[id].contains(name)) server.replicas.edit().push_back({id, 0, 0});
            }
            servers.push_back(server.name);
            bytes.push_back(health == Health::joining ? 5 : 10);
        }
        for (const auto& name : model.tiers["b"])
            segments.of_brokers[label_of(name)] = {.historicals = servers, .bytes = bytes};
        segments.index(details.servers, {});
        for (const auto& name : model.tiers["w"]) {
            auto& worker =
                details.workers.emplace_back(Worker{.node = label_of(name),
                                                    .answers = works_now(name),
                                                    .takes_tasks = !model.disabled.contains(name)});
            for (const auto& holders : model.tasks) {
                if (holders.contains(name))
                    worker.task_groups.push_back(fmt::format("{}", holders));
            }
        }
    }

    void list_pods() {
        using enum cluster::PodState;
        using enum ModelPod::Known;
        config.druid->discovery = config::Discovery::kubernetes;
        auto& kubernetes = scene.view().kubernetes.edit();
        kubernetes.was_listed = true;
        for (const auto& [name, its] : model.pods) {
            const auto health = model.health.at(name);
            const cluster::Pod pod{.name = name,
                                   .tier = name[0] == 'z' ? Tier::zookeeper : Tier::agent,
                                   .address = address_of(name),
                                   .port = parse_endpoint(label_of(name))->port,
                                   .worker = its.worker,
                                   .state = health == Health::ending ? ending : ready};
            details.addresses[name] = pod.address;
            details.zones[pod.worker] = "zone-" + pod.worker;
            if (its.known == watched) kubernetes.pods.push_back(pod);
            if (its.known == without_role) kubernetes.pods_without_role.push_back(pod);
            if (its.known != hidden) details.listed.edit().pods.push_back({pod});
        }
        test::remove_nodes(scene.view().druid->routers,
                           [&](const auto& one) { return !scene.view().pod_of(one.node); });
    }

    Advice advice(const std::string& query) const {
        auto read = details;
        return advise(parse_request(query).value(), {{scene.view(), config, read, scene.now()}},
                      judge);
    }
    Answer ask(const std::string& query) const { return advice(query).answer; }

    config::Cluster config = test::small_cluster();
    Model model;
    Scene scene;
    Details details;
    double transactions = 0;
};

}  // namespace test_stop
