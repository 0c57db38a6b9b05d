#include "simulation/judge/report.hpp"

#include <cmath>

#include <fmt/format.h>

#include "invariants/catalog.hpp"

namespace druidwatch::simulation {
namespace {

/// The alerts that no story demands, and why. None of them may be critical.
const std::map<std::string, std::string_view> never_demanded{
    {"zookeeper MemberRemoved", "the model does not reconfigure ZooKeeper"},
    {"master HostIsLocalhost", "it only reads a property"},
    {"balancer SinglePoint", "it only counts addresses, and waits for an hour"},
    {"agent AddressOfOthers", "it is about a mistake in the file"},
    {"cluster VersionsDiffer", "it waits for a day"},  // scenarios/changes.txt has it
    // scenarios/early_warnings.txt has these.
    {"cluster CertificateExpiring", "its end may take an hour"},
    {"coordinator CoordinationPaused", "it waits for two hours"},
    {"historical TierFull", "it waits for 15 minutes"},
    {"historical NoRoomToHeal", "it waits for 15 minutes"},
    // scenarios/slow_and_hidden.txt has these.
    {"historical NodeSlow", "it needs a fast past"},
    {"broker NodeSlow", "it needs a fast past"},
    {"router NodeSlow", "it needs a fast past"},
    {"historical LookupMissing", "no seed has its fault"},
    {"historical NewConnectionsFail", "no seed has its fault"},
    {"broker NewConnectionsFail", "no seed has its fault"},
    {"router NewConnectionsFail", "no seed has its fault"},
    {"master NewConnectionsFail", "no seed has its fault"},
};

}  // namespace

void Tally::add(const Tally& other) {
    for (const auto& [name, its] : other.rows) {
        auto& row = rows[name];
        row = {row.demanded + its.demanded, row.fired + its.fired, row.excused + its.excused};
    }
    for (std::size_t i = 0; i < uses.size(); ++i) uses[i] += other.uses[i];
    stories += other.stories;
    played += other.played;
}

void Tally::print(std::ostream& out) const {
    auto all = rows;
    for (const auto& row : invariants::catalog()) all.try_emplace(to_string(row.id));
    out << fmt::format("{:36}{:>9}{:>9}{:>9}\n", "alert or promise", "demanded", "fired",
                       "excused");
    for (const auto& [name, row] : all) {
        out << fmt::format("{:36}{:9}{:9}{:9}", name, row.demanded, row.fired, row.excused);
        if (never_demanded.contains(name)) out << "  " << never_demanded.at(name);
        out << '\n';
    }
    out << fmt::format("\n{:18}{:>9}{:>9}\n", "allowance", "used in", "share");
    for (std::size_t i = 0; i < uses.size(); ++i)
        out << fmt::format("{:18}{:7.1f} %{:7.1f} %  {}\n", name_of(static_cast<Allowance>(i)),
                           100.0 * static_cast<double>(uses[i]) / static_cast<double>(stories),
                           allowances[i].percent, allowances[i].reason);
}

bool Tally::keeps_shares(std::ostream& out) const {
    bool keeps_all = true;
    for (std::size_t i = 0; i < uses.size(); ++i) {
        // A quarter more is accepted, and three standard deviations of chance.
        const double expected = allowances[i].percent / 100 * static_cast<double>(stories);
        if (static_cast<double>(uses[i]) <= 1.25 * expected + 3 * std::sqrt(expected) + 1) continue;
        out << "used much more often than its share: " << name_of(static_cast<Allowance>(i))
            << '\n';
        keeps_all = false;
    }
    return keeps_all;
}

bool Tally::has_demanded_all(std::ostream& out) const {
    bool has_all = true;
    for (const auto& row : invariants::catalog()) {
        const auto name = to_string(row.id);
        const bool is_exempt =
            never_demanded.contains(name) && row.severity != invariants::Severity::critical;
        if (is_exempt || (rows.contains(name) && rows.at(name).demanded > 0)) continue;
        out << "never demanded: " << name << '\n';
        has_all = false;
    }
    return has_all;
}

void Report::tell(Time now, std::string_view text) {
    story.push_back(fmt::format("{}  {}", clock_time(now), text));
}

void Report::complain(Time now, const std::string& mistake) {
    if (std::ranges::count(mistakes, mistake) > 0) return;
    tell(now, "MISTAKE: " + mistake);
    mistakes.push_back(mistake);
    outcomes.push_back({"MISTAKE", mistake, now});
}

Tally::Row& Report::row_of(const std::string& alert) {
    return tally.rows[alert.substr(0, alert.find(' ', alert.find(' ') + 1))];
}

void Report::excuse(Time now, const std::string& alert, Allowance allowance) {
    tell(now, fmt::format("    allowance {}: {}", name_of(allowance), alert));
    ++row_of(alert).excused;
    tally.uses[static_cast<std::size_t>(allowance)] = 1;
}

std::string clock_time(Time at) {
    at -= scenario_begins;
    return fmt::format("{:02}:{:02}.{:03}", at / 1min, at % 1min / 1s, at % 1s / 1ms);
}

}  // namespace druidwatch::simulation
