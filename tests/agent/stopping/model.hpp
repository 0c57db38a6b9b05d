#pragma once

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include <fmt/ranges.h>

namespace test_stop {

using Names = std::vector<std::string>;

/// `joining`: it answers, but is not in the quorum or the latch, does not stream, or its segments
/// are unknown to a Broker. `ending`: it answers like a node that is well, but its pod was deleted.
enum class Health { well, dead, frozen, joining, ending };

/// What promotes a standby. With `synchronous` and `strict`, pg2 is Patroni's synchronous standby.
enum class Manager { person, patroni, synchronous, strict, quorum, repmgr };

struct ModelPod {
    /// `listed`: the file has its name. `hidden`: so, but the agent may not list its namespace.
    enum class Known { watched, listed, hidden, without_role };
    std::string worker;
    Known known = Known::watched;
};

/// A cluster with its true state. It uses no code of the product to say what works.
struct Model {
    std::map<std::string, Names> tiers{};  ///< by prefix; the first node that is well leads
    std::map<std::string, Health> health{};
    std::vector<std::set<std::string>> segments{};  ///< who has each
    std::vector<std::set<std::string>> tasks{};
    int copies = 2;
    std::map<std::string, ModelPod> pods{};  ///< empty without Kubernetes
    std::set<std::string> disabled{};        ///< workers of Druid
    Manager manager = Manager::person;
    /// They answer like the others: members whose disk hangs, and masters without the database.
    std::set<std::string> unable_to_write{};
    bool are_tables_locked = false;

    void add(const std::string& prefix, unsigned count) {
        for (unsigned i = 1; i <= count; ++i)
            health[tiers[prefix].emplace_back(prefix + std::to_string(i))] = Health::well;
    }
    Names well(const auto& nodes) const {
        Names found;
        std::ranges::copy_if(nodes, std::back_inserter(found),
                             [&](const auto& one) { return health.at(one) == Health::well; });
        return found;
    }
    Names well_in(const std::string& tier) const { return well(tiers.at(tier)); }
    bool has_quorum() const {
        const auto writes = [&](const auto& one) { return !unable_to_write.contains(one); };
        return 2 * std::ranges::count_if(well_in("zk"), writes) > std::ssize(tiers.at("zk"));
    }

    /// Whether the database commits, after a failover if pg1 is away.
    bool commits() const {
        const auto left = well_in("pg");
        const auto standbys = tiers.at("pg").size() - 1;
        if (left.size() < (manager == Manager::strict ? 2U : 1U)) return false;
        if (left.front() == "pg1") return true;
        if (manager == Manager::quorum) return left.size() == standbys;
        if (manager == Manager::repmgr) return 2 * left.size() > standbys;
        return manager < Manager::synchronous || left.front() == "pg2";
    }

    std::set<std::string> what_works() const {
        std::set<std::string> works;
        if (has_quorum()) works.insert("quorum");
        if (commits() && !are_tables_locked) works.insert("writes");
        if (has_quorum() && !well_in("m").empty() &&
            !unable_to_write.contains(well_in("m").front()))
            works.insert("leader");
        if (!well_in("b").empty()) works.insert("queries");
        if (!well_in("b").empty() && !well_in("r").empty()) works.insert("routes");
        if (!std::ranges::includes(disabled, well_in("w"))) works.insert("new tasks");
        for (const auto* all : {&segments, &tasks}) {
            for (const auto& holders : *all) {
                if (!well(holders).empty()) works.insert(fmt::format("{}", holders));
            }
        }
        return works;
    }
};

inline Model draw_model(std::mt19937& random, bool is_whole) {
    const auto below = [&](std::size_t limit) { return static_cast<unsigned>(random() % limit); };
    Model model{.copies = is_whole || below(3) > 0 ? 2 : 1};
    model.add("zk", 3 + 2 * below(2));
    for (const auto* tier : {"pg", "m", "b", "r", "h", "w"})
        model.add(tier, (is_whole ? 2 : 1) + below(3));
    for (int i = 0; i < 4; ++i) {
        for (const auto& [all, tier] : {std::pair{&model.segments, "h"}, {&model.tasks, "w"}}) {
            auto& holders = all->emplace_back();
            std::ranges::sample(model.tiers[tier], std::inserter(holders, holders.end()),
                                model.copies, random);
        }
    }
    if (model.tiers["pg"].size() > 1) model.manager = static_cast<Manager>(below(6));
    if (is_whole && model.manager == Manager::strict && model.tiers["pg"].size() == 2)
        model.manager = Manager::synchronous;  // else it would not be redundant
    model.are_tables_locked = !is_whole && below(30) == 0;
    const bool has_pods = below(3) > 0;
    for (auto& [name, health] : model.health) {
        using enum ModelPod::Known;
        const bool is_of_druid = name[0] != 'z' && name[0] != 'p';
        if (has_pods)
            model.pods[name] = {fmt::format("node{}", below(12)),
                                is_of_druid || below(2) == 0 ? watched : listed};
        if (is_whole) continue;
        if (below(12) == 0) health = static_cast<Health>(1 + below(3));
        if (name[0] == 'w' && below(4) == 0) model.disabled.insert(name);
        if ((name[0] == 'z' || name[0] == 'm') && below(12) == 0)
            model.unable_to_write.insert(name);
        if (!has_pods) continue;
        if (below(12) == 0) health = Health::ending;
        if (!is_of_druid && below(25) == 0) model.pods[name].known = hidden;
        if (std::string_view("rhw").contains(name[0]) && below(8) == 0)
            model.pods[name].known = without_role;
    }
    return model;
}

inline Model small_model() {
    Model model{.segments = {{"h1", "h2"}}, .tasks = {{"w1"}}};
    model.add("zk", 3);
    for (const auto* tier : {"pg", "m", "b", "r", "h", "w"}) model.add(tier, 2);
    return model;
}

}  // namespace test_stop
