#pragma once

#include <functional>

#include "probes/gate/query_timeout.hpp"
#include "probes/http_exchange.hpp"
#include "probes/login_backoff.hpp"

namespace druidwatch::probes {

/// On whose behalf a request is sent.
enum class Sender : std::uint8_t {
    poll,       ///< the regular checks, on which the alerts depend
    on_demand,  ///< `/probe`, `ok-to-stop`, `audit` and `discover`
};

/// Who asks the nodes of one cluster, and what that caller knows.
struct Caller {
    Sender sender = Sender::on_demand;
    std::string cluster{};  ///< its name; two clusters may log in to one node as different users
    std::shared_ptr<const net::HttpCredentials> credentials{};
    std::shared_ptr<LoginMemory> logins = std::make_shared<LoginMemory>();
    /// Whether ZooKeeper has a quorum. Without that proof, no request that may block is sent.
    std::function<bool()> has_quorum = [] { return false; };
    /// The process ends soon. So it can't wait for the answer to a request that hangs, and its next
    /// run would add another one.
    bool is_command = true;
    /// Druid's default SQL engine is not the native one. Dart runs one query at a time on each
    /// Broker, so `SELECT 1` would wait behind a user's query.
    bool names_native_engine = false;
    QueryTimeout query_timeout{};
};

/// Why the gate has not sent a request.
enum class Refusal {
    no_quorum,
    unheard,        ///< the node has not answered a liveness check yet
    busy,           ///< an earlier request is open, or was answered late
    not_polling,    ///< the Coordinator says that it leads, and lists no duties
    no_run_yet,     ///< only a run of its duties can show that a count will not block
    count_is_open,  ///< an earlier run of the command has left a count without an answer
};

/// Whether it concerns all requests to the node that may block, not only a count.
inline bool is_about_node(Refusal refusal) { return refusal <= Refusal::busy; }

/// For a person: "the Coordinator lists no duties".
std::string_view describe(Refusal refusal);

/// What has become of a request at the gate.
using Passage = std::expected<HttpExchange, Refusal>;

}  // namespace druidwatch::probes
