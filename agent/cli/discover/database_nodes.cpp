#include "cli/discover/database_nodes.hpp"

#include <algorithm>

#include "net/mariadb/mariadb.hpp"

namespace druidwatch::cli::discovering {
namespace {

/// The first statement needs the grant PROCESS. MariaDB lacks the table of the second one.
constexpr std::string_view replicas_and_members =
    "SELECT LEFT(HOST, CHAR_LENGTH(HOST) - LOCATE(':', REVERSE(HOST))) AS host "
    "FROM information_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%'; "
    "SELECT MEMBER_HOST AS host, MEMBER_PORT AS port "
    "FROM performance_schema.replication_group_members";

/// Collects the addresses that one server names.
class NamedServers {
  public:
    NamedServers(const cluster::DatabaseState& state, const Endpoint& asked)
        : is_asked_here_(is_loopback(asked.host)),
          own_port_(parse_endpoint(state.address).value_or(asked).port) {}

    /// A primary does not know the port of its standby. Usually both have the same one.
    void add(std::string_view host, std::string_view port = {}) {
        const auto address = '[' + std::string(host) + ']';
        add_parsed(
            parse_endpoint(port.empty() ? address : address + ':' + std::string(port), own_port_));
    }

    void add_parsed(const std::optional<Endpoint>& server) {
        // What another host calls localhost is not this host.
        if (server && (is_asked_here_ || !is_loopback(server->host))) all.push_back(*server);
    }

    std::vector<Endpoint> all;

  private:
    bool is_asked_here_;
    std::uint16_t own_port_;
};

}  // namespace

std::vector<Endpoint> servers_named_by(const cluster::DatabaseState& state, const Endpoint& asked) {
    NamedServers named(state, asked);
    for (const auto& client : state.clients) {
        if (client.is_standby()) named.add(client.address);
    }
    for (const auto& channel : state.channels)
        named.add(channel.source_host, std::to_string(channel.source_port));
    if (state.group) {
        for (const auto& member : state.group->members) named.add_parsed(parse_endpoint(member));
    }
    return named.all;
}

net::Task<std::vector<Endpoint>> read_mysql_servers(net::Loop& loop, config::DatabaseTarget node,
                                                    std::string password,
                                                    cluster::DatabaseState state) {
    NamedServers named(state, node.endpoint);
    net::MariadbConnection session(loop);
    net::MariadbTarget target{node.endpoint, node.parameters, std::move(password), "druidwatch"};
    if (!co_await session.connect(std::move(target), loop.in(3s))) co_return named.all;
    const auto answers = co_await session.query(std::string(replicas_and_members), loop.in(3s));
    for (const auto& rows : answers.results) {
        for (std::size_t row = 0; row < rows.size(); ++row)
            named.add(rows.at(row, "host").value_or(""), rows.at(row, "port").value_or(""));
    }
    co_return named.all;
}

const cluster::DatabaseState* answer_of(const config::DatabaseTarget& node,
                                        const cluster::MetadataView& view) {
    const auto found =
        std::ranges::find(view.nodes, to_string(node.endpoint), &cluster::DatabaseNode::node);
    const auto* last = found == view.nodes.end() ? nullptr : found->state.last_answer();
    return last ? &*last->answer : nullptr;
}

std::vector<config::DatabaseTarget> one_address_of_each(std::vector<config::DatabaseTarget> nodes,
                                                        const cluster::MetadataView& view) {
    std::vector<config::DatabaseTarget> kept;
    for (auto& node : nodes) {
        const auto* state = answer_of(node, view);
        const auto is_same = [&](const config::DatabaseTarget& other) {
            return is_same_server(*state, *answer_of(other, view));
        };
        if (state && std::ranges::none_of(kept, is_same)) kept.push_back(std::move(node));
    }
    return kept;
}

}  // namespace druidwatch::cli::discovering
