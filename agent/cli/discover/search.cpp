#include "cli/discover/search.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/text.hpp"
#include "cli/discover/tree.hpp"
#include "cluster/discovery/discovery.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/druid_view.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/probe_status.hpp"
#include "probes/zookeeper/member.hpp"
#include "probes/zookeeper/member_answers.hpp"
#include "watch/gaps/remedies.hpp"
#include "watch/gaps/suggested_sections.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli::discovering {
namespace {

constexpr milliseconds request_timeout{3s};
constexpr milliseconds session_timeout{6s};
constexpr milliseconds whole_tree{15s};
constexpr std::size_t conf_limit = 64 * 1024;
constexpr std::string_view config_path = "/zookeeper/config";
constexpr std::string_view by_zookeeper = "curator";

/// Only a process with this role answers this request.
struct RoleRequest {
    std::string_view role;
    cluster::CheckRequest request;
    Result<bool> (*parse)(int, std::string_view);
};

constexpr auto is_leading_coordinator =
    cluster::checks::is_leader<cluster::Role::coordinator>.request;
constexpr RoleRequest role_requests[] = {
    {"COORDINATOR", is_leading_coordinator, cluster::parse_is_leader},
    {"OVERLORD", cluster::checks::is_leader<cluster::Role::overlord>.request,
     cluster::parse_is_leader},
    {"BROKER", cluster::checks::broker_readiness.request, cluster::parse_readiness}};

/// Follows what each server tells about others, and writes it into `found`.
class Search {
  public:
    Search(probes::Gates& gates, Found& found, const watch::Secrets& secrets)
        : gates_(gates),
          loop_(gates.loop()),
          found_(found),
          caller_{.credentials = watch::credentials_of(found.client, secrets),
                  .has_quorum = [this] { return !lacks_quorum_; }} {}

    net::Task<void> run(Address address) {
        if (const auto* process = std::get_if<Process>(&address)) {
            co_await from_process(process->url);
        } else if (const auto* file = std::get_if<ConfFile>(&address)) {
            co_await from_file(*file);
        } else {
            const auto& ensemble = std::get<Ensemble>(address);
            co_await from_zookeeper(ensemble, {});
            if (found_.is_empty()) co_await try_as_process(ensemble.members.front());
        }
        co_await ask_masters();
    }

  private:
    net::Task<void> from_file(ConfFile file) {
        found_.obstacles = file.obstacles;
        found_.properties_from = ProcessProperties{file.path, file.properties};
        co_await search_its_zookeeper(file.properties);
        if (!has_default_zookeeper(file) || !found_.asked_members.empty() ||
            has_member_without_quorum_)
            co_return;
        found_.properties_from.reset();
        found_.obstacles = {
            {file.path +
                 " has only Druid's default for ZooKeeper, and nothing answers at localhost:2181",
             "give the URL of a Router, or the files that Druid runs with: its image has them in "
             "/tmp/conf"}};
    }

    /// People leave out http:// before the address of a process.
    net::Task<void> try_as_process(Endpoint endpoint) {
        const auto url = (found_.client.tls ? "https://" : "http://") + to_string(endpoint);
        if (!co_await is_healthy(url)) co_return;
        found_.obstacles.clear();
        co_await from_process(url);
    }

    net::Task<bool> is_healthy(std::string url) {
        const auto health = co_await ask(url, cluster::liveness_request(cluster::health_path),
                                         cluster::parse_health);
        co_return health.has_value();
    }

    /// A Router passes the requests for other roles on, so it must be recognised first.
    net::Task<void> ask_roles(std::string url) {
        const auto brokers = co_await ask(url, cluster::checks::router_brokers.request,
                                          cluster::parse_router_brokers);
        // A gateway may hide that list. Druid's own files call the service druid/router.
        const auto settings =
            co_await ask(url, cluster::properties_request, cluster::parse_broker_settings);
        if (brokers || (settings && settings->service.ends_with("router"))) {
            found_.first_roles = {"ROUTER"};
            co_return;
        }
        if (brokers.error().http_status == 0 ||
            watch::is_matter_of_settings(brokers.error().reason))
            co_return;  // it may be a Router
        for (const auto& [role, request, parse] : role_requests) {
            if (co_await ask(url, request, parse)) found_.first_roles.emplace_back(role);
        }
    }

    net::Task<void> from_process(std::string url) {
        found_.first_url = url;
        auto reported = co_await ask<cluster::DruidProperties>(url, cluster::properties_request,
                                                               cluster::parse_properties);
        if (reported) {
            found_.properties_from = ProcessProperties{address_of_url(url), *reported};
        } else if (reported.error().http_status == 0) {
            note_failure_of_druid(
                reported.error(),
                "check the address, or start with another process or with a ZooKeeper member");
            co_return;
        } else {
            note_failure_of_druid(reported.error(), "start with a ZooKeeper member");
        }
        co_await ask_roles(url);
        if (reported) co_await search_its_zookeeper(*reported);
        if (found_.processes.empty()) co_await ask_listing(url);
    }

    net::Task<void> search_its_zookeeper(cluster::DruidProperties properties) {
        if (properties.discovery != by_zookeeper || properties.zookeeper.empty()) co_return;
        auto ensemble = parse_ensemble(properties.zookeeper);
        if (!ensemble) {
            note("druid.zk.service.host is not a list of host:port",
                 "start with a ZooKeeper member");
            co_return;
        }
        for (auto& member : ensemble->members) {
            member = watch::as_seen_from_here(std::move(member), found_.properties_from->node);
        }
        auto path = properties.base_path.empty() ? "" : ensemble->chroot + properties.base_path;
        co_await from_zookeeper(*std::move(ensemble), std::move(path));
    }

    /// `base_path` is empty if it is not known yet.
    net::Task<void> from_zookeeper(Ensemble ensemble, std::string base_path) {
        auto why = co_await ask_membership(ensemble.members);
        net::ZooKeeperSession session(loop_, ensemble.members, session_timeout);
        const bool talks = co_await read_config(session);
        if (!found_.membership) std::ranges::move(why, std::back_inserter(found_.obstacles));
        lacks_quorum_ = !talks && has_member_without_quorum_;
        if (!talks) co_return;
        if (base_path.empty()) {
            base_path = co_await choose_base_path(session, std::move(ensemble.chroot));
        }
        if (base_path.empty()) co_return;
        auto announced = co_await read_announcements(session, base_path, loop_.in(whole_tree));
        if (!announced) {
            note_failure(
                announced.error(),
                "if ACLs protect Druid's znodes, add zookeeper.digest to the configuration");
            co_return;
        }
        if (found_.asked_members.empty()) found_.asked_members = session_member(session);
        found_.base_path = base_path;
        found_.processes = *std::move(announced);
    }

    static std::vector<Endpoint> session_member(const net::ZooKeeperSession& session) {
        const auto member = session.connected_member();
        return member ? std::vector{*member} : std::vector<Endpoint>{};
    }

    /// Asks the members for their ensemble. If none of them tells it, returns the reasons.
    net::Task<std::vector<Obstacle>> ask_membership(std::vector<Endpoint> members) {
        std::vector<Obstacle> why;
        for (const auto& endpoint : members) {
            const probes::zookeeper::Member member{.endpoint = endpoint};
            auto said = co_await probes::zookeeper::send_command(
                loop_, member, "conf", loop_.in(request_timeout), conf_limit);
            auto seen = probes::zookeeper::observe(std::move(said), probes::zookeeper::parse_conf);
            if (seen.answer) {
                found_.reaches_zookeeper = true;
                found_.asked_members = {endpoint};
                found_.membership = *std::move(seen.answer);
                co_return std::vector<Obstacle>{};
            }
            auto failure = seen.answer.error();
            has_member_without_quorum_ |= failure.reason == Reason::unavailable;
            found_.reaches_zookeeper |=
                !is_disconnect(failure.reason) &&
                cluster::probe_status_of(failure.reason) != cluster::ProbeStatus::no_response;
            failure.attempted = "conf";
            failure.target = to_string(endpoint);
            why.push_back({to_string(failure),
                           "check that it runs, and set "
                           "4lw.commands.whitelist=srvr,mntr,conf,ruok. If its port uses TLS, add "
                           "zookeeper.tls to the configuration",
                           true});
        }
        co_return why;
    }

    /// Reads /zookeeper/config. False if no session can be opened. The answer of `conf` is
    /// preferred, because it has the client ports.
    net::Task<bool> read_config(net::ZooKeeperSession& session) {
        auto node =
            co_await session.get(std::string(config_path), false, loop_.in(request_timeout));
        if (!node) {
            note_failure(node.error(), "start with another member, or with a master's URL");
            co_return false;
        }
        if (found_.membership || !*node) co_return true;
        auto membership = probes::zookeeper::parse_config_node((*node)->bytes);
        if (membership) found_.membership = *std::move(membership);
        found_.asked_members = session_member(session);
        co_return true;
    }

    net::Task<std::string> choose_base_path(net::ZooKeeperSession& session, std::string root) {
        auto paths = co_await find_base_paths(session, std::move(root), loop_.in(whole_tree));
        if (!paths) {
            note_failure(paths.error(), "start with another member, or with a master's URL");
            co_return std::string{};
        }
        if (paths->empty()) {
            note("no process of Druid is announced in this ZooKeeper",
                 "check that Druid runs, and start with a master's URL");
            co_return std::string{};
        }
        found_.other_base_paths.assign(paths->begin() + 1, paths->end());
        co_return std::move(paths->front());
    }

    /// Asks the masters for the metadata store. Other processes may have old settings of it.
    net::Task<void> ask_masters() {
        std::vector<cluster::Process> masters;
        for (const auto& announced : found_.processes) {
            auto process = cluster::process_of(announced, found_.client.tls.has_value());
            if (!process || announced.role != "COORDINATOR") continue;
            if (found_.properties_from && process->is_called(found_.properties_from->node))
                co_return;
            masters.push_back(*std::move(process));
        }
        std::vector<Failure> why;
        for (const auto& process : masters) {
            auto reported = co_await ask<cluster::DruidProperties>(
                process.url, cluster::properties_request, cluster::parse_properties);
            if (reported) {
                found_.properties_from =
                    ProcessProperties{address_of_url(process.url), *std::move(reported)};
                co_return;
            }
            why.push_back(reported.error());
        }
        for (const auto& failure : why)
            note_failure_of_druid(
                failure,
                "copy the metadata store from druid.metadata.storage.connector.* of a master");
    }

    net::Task<void> ask_listing(std::string url) {
        const auto& listing = cluster::checks::coordinator_processes.request;
        // The gate sends a request that may block only to a node that has answered a quick one.
        co_await is_healthy(url);
        auto listed =
            co_await ask<cluster::Announcements>(url, listing, cluster::parse_cluster_listing);
        // A standby redirects to its leader. Over plain HTTP, the leader gets no login that was
        // meant for TLS.
        if (!listed && listed.error().http_status == 307) {
            const auto leader =
                co_await ask(url, cluster::checks::named_leader<cluster::Role::coordinator>.request,
                             cluster::parse_named_leader);
            if (leader && (url.starts_with("http:") || leader->url.starts_with("https:"))) {
                const auto leads =
                    co_await ask(leader->url, is_leading_coordinator, cluster::parse_is_leader);
                if (leads) {
                    listed = co_await ask(leader->url, listing, cluster::parse_cluster_listing);
                } else {
                    listed = std::unexpected(leads.error());
                }
            }
        }
        if (listed) {
            found_.processes = std::move(listed->processes);
            std::erase_if(found_.processes, [](const auto& one) { return one.role == "PEON"; });
        } else {
            note_failure_of_druid(listed.error(), "start with the URL of a Coordinator");
        }
    }

    template <class T>
    net::Task<Result<T>> ask(std::string url, cluster::CheckRequest what,
                             Result<T> (*read)(int, std::string_view)) {
        const auto gate = gates_.of(url);
        auto seen = co_await gate->ask(caller_, what, read, request_timeout);
        co_return std::move(seen.answer);
    }

    /// `otherwise` is the remedy unless a login, a permission or a key of TLS is missing.
    void note_failure_of_druid(Failure failure, std::string otherwise) {
        if (cluster::probe_status_of(failure.reason) != cluster::ProbeStatus::not_allowed &&
            failure.reason != Reason::expired)
            return note_failure(failure, std::move(otherwise));
        // The usual text names a key of the configuration, but there is none.
        if (failure.http_status != 0) failure.answer = fmt::format("HTTP {}", failure.http_status);
        auto remedy = watch::remedy_at_druid(failure, "the file of --http.config.file");
        note_failure(failure, lower_case(remedy.substr(0, 1)) + remedy.substr(1));
    }

    void note_failure(const Failure& failure, std::string remedy) {
        if (std::ranges::count(found_.obstacles, remedy, &Obstacle::remedy) == 0)
            found_.obstacles.push_back({to_string(failure), std::move(remedy), true});
    }

    void note(std::string what, std::string remedy) {
        found_.obstacles.push_back({std::move(what), std::move(remedy)});
    }

    probes::Gates& gates_;
    net::Loop& loop_;
    Found& found_;
    probes::Caller caller_;
    bool has_member_without_quorum_ = false;  ///< it says that it does not serve
    bool lacks_quorum_ = false;               ///< and no other member grants a session
};

}  // namespace

net::Task<void> search_into(Found& found, probes::Gates& gates, Address address,
                            HttpConfigFile login) {
    found.client = login.client;
    found.client.follow_redirects = false;
    // With `tls`, the agent asks the other processes at their TLS ports, too.
    const auto* process = std::get_if<Process>(&address);
    if (process && process->url.starts_with("https:") && !found.client.tls)
        found.client.tls.emplace();
    Search searching(gates, found, login.secrets);
    co_await searching.run(address);
}

Found search(probes::Gates& gates, const Address& address, std::string begun_with,
             const HttpConfigFile& login, std::optional<milliseconds> limit) {
    Found found{.begun_with = std::move(begun_with)};
    const auto max_wait = limit.value_or(30s);
    if (!gates.loop().run_task(search_into(found, gates, address, login),
                               gates.loop().in(max_wait)))
        found.obstacles.push_back(
            {fmt::format("the search took longer than {}", human(max_wait)),
             "check which of these addresses answer, and start with one of them"});
    return found;
}

}  // namespace druidwatch::cli::discovering
