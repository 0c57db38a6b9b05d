#include "simulation/model/capture.hpp"

#include <fstream>
#include <sstream>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

#include "base/text.hpp"

namespace druidwatch::simulation {
namespace {

/// Gives the servers the names that they have in the model.
std::string with_names_of_model(std::string line) {
    constexpr std::pair<const char*, const char*> names[] = {{"127.0.0.1:18181", "m1:8081"},
                                                             {"127.0.0.1:19181", "m1:8081"},
                                                             {"127.0.0.1:18281", "m2:8081"},
                                                             {"127.0.0.1:19281", "m2:8081"},
                                                             {"  router ", "  r1 "},
                                                             {"(empty) Location=", ""},
                                                             {"(empty)", ""}};
    for (const auto& [captured, name] : names) boost::replace_all(line, captured, name);
    return line;
}

Capture::Said read_answer(const std::string& text) {
    const bool has_status = text.find_first_not_of("0123456789") == 3 && text[3] == ' ';
    if (!has_status) return {.text = text};
    return {std::stoi(text), text.substr(4)};
}

}  // namespace

/// Reads lines such as these, and leaves out those in which the latch could not be read:
///
///      +7.195  latch overlord               13=http://127.0.0.1:18181(owner 30000167f750004)
///     +31.438  m2 overlord leader           200 http://127.0.0.1:18181  [30433 ms]
Capture::Capture(const std::string& name) {
    std::ifstream file(DRUIDWATCH_SOURCES "/tests/fixtures/druid/timeline." + name + ".txt");
    if (!file) throw std::runtime_error("tests/fixtures/druid has no timeline " + name);
    for (std::string line; std::getline(file, line);) {
        line = trimmed(with_names_of_model(line));
        const auto target = line.find("  ") + 2;
        const auto answer = line.find_first_not_of(' ', line.find("  ", target));
        if (line.find_first_of("+-") != 0 || answer == std::string::npos ||
            line.contains("session:") || line.contains("ConnectionLoss"))
            continue;
        const auto end = line.ends_with(" ms]") ? line.rfind("  [") : line.size();
        const auto at = fault_at + Time(std::lround(1000 * std::stod(line)));
        const Time took(end < line.size() ? std::stoi(line.substr(end + 3)) : 0);
        lines_[line.substr(target, line.find("  ", target) - target)].push_back(
            {at - took, at, read_answer(line.substr(answer, end - answer))});
    }
}

const Capture::Said* Capture::said(const std::string& target, Time now) const {
    static const Said silence{.text = "TIMEOUT"};
    const auto found = lines_.find(target);
    if (found == lines_.end()) return nullptr;
    const auto& lines = found->second;
    const auto next =
        std::ranges::upper_bound(lines.begin() + 1, lines.end(), now, {}, &Line::answered);
    const auto& last = std::prev(next)->said;
    const bool waits = next != lines.end() && next->asked <= now && last.status != 0;
    return waits ? &silence : &last;
}

void Capture::impose(const Servers& servers, Druid& druid, Time now) const {
    using State = Server::State;
    for (auto* server : servers) {
        const auto* health = said(server->name + " health", now);
        if (!health) continue;
        const auto state = health->status != 0         ? State::runs
                           : health->text == "TIMEOUT" ? State::frozen
                                                       : State::stopped;
        if (std::exchange(server->state, state) == state || state != State::stopped) continue;
        ++server->stops;
        server->has_crashed = true;
    }
    for (const auto role : cluster::both_roles) impose(druid.election(role), now);
}

void Capture::impose(Election& election, Time now) const {
    const auto role = name_of(election.role());
    const auto& masters = election.masters();
    Indexes claims;
    for (const auto& master : masters) {
        const auto* answer = said(fmt::format("{} {} isLeader", master.server().name, role), now);
        claims[master.server().index] = answer->status == 0 ? master.claims : answer->status == 200;
    }
    std::vector<Election::Entry> latch;
    std::istringstream entries(said(fmt::format("latch {}", role), now)->text);
    for (std::string entry, owner; entries >> entry >> owner && entry.contains('=');) {
        latch.push_back({&masters[entry.contains("m2:") ? 1 : 0], std::stoull(owner, nullptr, 16),
                         std::stoull(entry)});
    }
    election.impose(latch, claims);
}

}  // namespace druidwatch::simulation
