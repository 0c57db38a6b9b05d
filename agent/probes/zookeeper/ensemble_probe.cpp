#include "probes/zookeeper/ensemble_probe.hpp"

#include <set>

#include <fmt/format.h>

#include "os/descriptors.hpp"
#include "probes/zookeeper/member_answers.hpp"
#include "probes/zookeeper/znodes.hpp"

namespace druidwatch::probes::zookeeper {

using cluster::Observation;
using cluster::Role;
using cluster::Trigger;

namespace {

constexpr milliseconds client_session_timeout{6s};
constexpr std::string_view config_path = "/zookeeper/config";

// The nodes below internal-discovery with long-running processes. /sd/v1/targets lists all of them.
// Peons, which run one task each, are left out.
constexpr std::string_view announced_roles[] = {"COORDINATOR", "OVERLORD",       "BROKER", "ROUTER",
                                                "HISTORICAL",  "MIDDLE_MANAGER", "INDEXER"};

std::string below(const std::string& base_path, std::string_view path) {
    return fmt::format("{}{}", base_path == "/" ? "" : base_path, path);
}

}  // namespace

EnsembleProbe::EnsembleProbe(ProbeContext context, std::string ensemble,
                             std::vector<Member> members, std::string base_path)
    : Probe(std::move(context), Tier::zookeeper, std::move(ensemble)),
      members_(std::move(members)),
      latch_paths_{below(base_path, "/coordinator/_COORDINATOR"),
                   below(base_path, "/overlord/_OVERLORD")},
      discovery_path_(below(base_path, "/internal-discovery")) {
    for (const auto role : cluster::both_roles) {
        latches_[static_cast<std::size_t>(role)] = &ask_every(
            checks::latch_of(role), [this, role](Round& round) { return ask_latch(role, round); });
    }
    announced_ = &ask_every(checks::announcements,
                            [this](Round& round) { return ask_announcements(round); });
    config_ = &ask_every(checks::config_node, [this](Round& round) { return ask_config(round); });
}

void EnsembleProbe::on_start() {
    std::vector<Endpoint> endpoints;
    for (const auto& member : members_) endpoints.push_back(member.endpoint);
    const auto& one = members_.front();
    first_session_due_ = deadline();
    session_ = std::make_unique<net::ZooKeeperSession>(
        loop(), std::move(endpoints), client_session_timeout,
        net::ZooKeeperCredentials{.digest = one.digest, .tls = one.tls});
    session_->on_event([this](const net::ZooKeeperEvent& event) { on_watch_event(event); });
    choose_members();
}

void EnsembleProbe::avoid(std::vector<Endpoint> members) {
    avoided_ = std::move(members);
    choose_members();
}

void EnsembleProbe::read_coordinator_latch_below(const std::string& path) {
    constexpr auto coordinator = static_cast<std::size_t>(Role::coordinator);
    auto latch = below(path, "/_COORDINATOR");
    if (latch == latch_paths_[coordinator]) return;
    latch_paths_[coordinator] = std::move(latch);
    latches_[coordinator]->ask_now();
}

/// Avoids members that speak TLS when we do not, or the other way round: they would log an error at
/// every attempt.
void EnsembleProbe::choose_members() {
    if (!session_) return;
    auto avoided = avoided_;
    for (const auto& member : members_) {
        const bool misunderstood = member.port_protocol && member.port_protocol->wrong_protocol();
        if (misunderstood) avoided.push_back(member.endpoint);
    }
    session_->avoid(std::move(avoided));
}

void EnsembleProbe::on_watch_event(const net::ZooKeeperEvent& event) {
    if (event.kind == net::ZooKeeperEvent::Kind::connected) first_session_due_ = {};
    for (const auto& member : members_)
        member.connections->reads_znodes = session_->connected_member() == member.endpoint;
    const bool everything = event.kind != net::ZooKeeperEvent::Kind::node_changed;
    for (std::size_t role = 0; role < latches_.size(); ++role) {
        if (everything || event.path == latch_paths_[role]) latches_[role]->ask_now(Trigger::watch);
    }
    if (everything || event.path.starts_with(discovery_path_)) announced_->ask_now(Trigger::watch);
    if (everything || event.path == config_path) config_->ask_now(Trigger::watch);
}

net::Task<void> EnsembleProbe::ask_latch(Role role, Round& round) {
    const auto index = static_cast<std::size_t>(role);
    if (postpone_until_first_session(*latches_[index])) co_return;
    Observation<cluster::Latch> seen{.asked = loop().now()};
    seen.answer = co_await read_latch(latch_paths_[index]);
    seen.answered = loop().now();
    if (!seen.answer) retry_after(seen.answer.error(), *latches_[index]);
    report(checks::latch_of(role), round, std::move(seen), cluster::ZooKeeperView::node);
}

net::Task<void> EnsembleProbe::ask_announcements(Round& round) {
    if (postpone_until_first_session(*announced_)) co_return;
    Observation<cluster::Announcements> seen{.asked = loop().now()};
    // After a watch event, only new announcements are read. A regular round reads all again,
    // because a process may have ended and announced itself anew between two readings.
    if (round.trigger == Trigger::poll) known_.clear();
    seen.answer = co_await read_announcements();
    seen.answered = loop().now();
    if (!seen.answer) retry_after(seen.answer.error(), *announced_);
    // The session works again, and the next round of the configuration may be minutes away.
    if (seen.answer && had_no_session_for_config_) config_->ask_now();
    report(checks::announcements, round, std::move(seen), cluster::ZooKeeperView::node);
}

net::Task<void> EnsembleProbe::ask_config(Round& round) {
    if (postpone_until_first_session(*config_)) co_return;
    Observation<cluster::Membership> seen{.asked = loop().now()};
    seen.answer = co_await read_config();
    seen.answered = loop().now();
    if (!seen.answer) retry_after(seen.answer.error(), *config_);
    had_no_session_for_config_ = !seen.answer && !session_->connected_member();
    report(checks::config_node, round, std::move(seen), cluster::ZooKeeperView::node);
}

/// After a start or a reload, a check may be due before the session is open. That is no failure
/// of the ensemble. Returns true if the check is postponed: it runs when the session is
/// open, or when the timeout for that has passed.
bool EnsembleProbe::postpone_until_first_session(Poller& check) {
    const auto now = loop().now().mono;
    if (now >= first_session_due_) return false;
    check.ask_again_within(std::chrono::ceil<milliseconds>(first_session_due_ - now));
    return true;
}

/// Asks again soon after a failure, with two exceptions. If a person must correct something, asking
/// again does not help. And if there is no session, a new session asks everything anyway.
void EnsembleProbe::retry_after(const Failure& failure, Poller& check) {
    const bool for_a_person =
        failure.reason == Reason::not_allowed || failure.reason == Reason::authentication;
    if (!for_a_person && session_->connected_member()) check.ask_again_within(Poller::retry);
}

Result<std::string> EnsembleProbe::member_read_from() {
    choose_members();
    for (const auto& member : members_) {
        if (session_->connected_member() == member.endpoint) return member.node();
    }
    return std::unexpected(not_connected());
}

Failure EnsembleProbe::not_connected() const {
    if (auto refusal = session_->refusal()) return std::move(*refusal);
    for (const auto& member : members_) {
        auto misunderstood =
            member.port_protocol ? member.port_protocol->wrong_protocol() : std::nullopt;
        if (!misunderstood) continue;
        misunderstood->attempted = "read";
        return std::move(*misunderstood);
    }
    if (auto trouble = session_->trouble()) return std::move(*trouble);
    if (!os::has_free_descriptor()) return {Reason::local, "read", target(), "Too many open files"};
    for (const auto& member : members_) {
        if (member.connections->are_at_limit()) return OwnConnections::failure();
    }
    return {Reason::unreachable, "read", target(), "no session with any member"};
}

net::Task<Result<cluster::Latch>> EnsembleProbe::read_latch(std::string path) {
    const auto member = member_read_from();
    if (!member) co_return std::unexpected(member.error());
    auto names = co_await session_->children(path, true, deadline());
    if (!names) co_return std::unexpected(std::move(names.error()));

    std::vector<LatchChild> children;
    for (auto& name : names->value_or(std::vector<std::string>{})) {
        auto node = co_await session_->get(path + "/" + name, false, deadline());
        if (!node) co_return std::unexpected(std::move(node.error()));
        if (!*node) continue;  // removed since then; the watch tells it
        children.push_back({std::move(name), (*node)->bytes, (*node)->ephemeral_owner});
    }
    if (member_read_from() != member) co_return std::unexpected(moved_away());
    co_return cluster::Latch{contenders_of(std::move(children)), *member, std::move(path)};
}

net::Task<Result<cluster::Announcements>> EnsembleProbe::read_announcements() {
    const auto member = member_read_from();
    if (!member) co_return std::unexpected(member.error());
    cluster::Announcements announced{.read_through = *member};
    for (const auto role : announced_roles) {
        auto read = co_await read_role(std::string(role), announced);
        if (!read) co_return std::unexpected(std::move(read.error()));
    }
    if (member_read_from() != member) co_return std::unexpected(moved_away());

    for (const auto& [path, process] : known_) announced.processes.push_back(process);
    co_return announced;
}

net::Task<Result<void>> EnsembleProbe::read_role(std::string role,
                                                 cluster::Announcements& announced) {
    const auto folder = discovery_path_ + "/" + role + "/";
    auto names = co_await session_->children(discovery_path_ + "/" + role, true, deadline());
    if (!names) co_return std::unexpected(std::move(names.error()));

    announced.has_folders = announced.has_folders || names->has_value();
    std::set<std::string> present;
    for (const auto& name : names->value_or(std::vector<std::string>{})) {
        const auto path = folder + name;
        present.insert(path);
        if (known_.contains(path)) continue;
        auto node = co_await session_->get(path, false, deadline());
        if (!node) co_return std::unexpected(std::move(node.error()));
        if (!*node) continue;  // removed since then; the watch tells it
        // If one announcement can't be read, the others still count.
        auto process = parse_announcement(role, (*node)->bytes);
        if (process) {
            known_.emplace(path, std::move(*process));
        } else if (announced.unreadable.empty()) {
            announced.unreadable = path + ": " + process.error().answer;
        }
    }
    std::erase_if(known_, [&](const auto& entry) {
        return entry.first.starts_with(folder) && !present.contains(entry.first);
    });
    co_return Result<void>{};
}

net::Task<Result<cluster::Membership>> EnsembleProbe::read_config() {
    const auto member = member_read_from();
    if (!member) co_return std::unexpected(member.error());
    auto node = co_await session_->get(std::string(config_path), true, deadline());
    if (!node) co_return std::unexpected(std::move(node.error()));
    // ZooKeeper 3.4 does not have this node. On a standalone server it is empty.
    co_return parse_config_node(*node ? (*node)->bytes : std::string{});
}

Failure EnsembleProbe::moved_away() const {
    return {Reason::closed, "read", target(), "the session has moved to another member"};
}

}  // namespace druidwatch::probes::zookeeper
