#pragma once

#include "net/http/http.hpp"
#include "net/rows.hpp"
#include "net/zookeeper/zookeeper_session.hpp"
#include "simulation/model/world.hpp"

namespace druidwatch::simulation {

// What the servers of the model answer, in the formats of the real ones. The caller has checked
// that the server works, and that the agent reaches it.

/// nullopt as long as the server waits for something. Then the caller asks again in the next step.
using HttpAnswer = std::optional<net::HttpResponse>;

inline net::HttpResponse http(int status, std::string body = {}) {
    return {.status = status, .body = std::move(body)};
}

struct Request {
    std::string_view path;
    std::string_view body;
    const Server* backend = nullptr;  ///< a proxy has passed it on to this one
    int backend_stops = 0;
    const Server* waits_for = nullptr;  ///< a Broker gets no connection to this Historical
    std::optional<Time> waits_since{};  ///< for a thread of a Historical
};

/// Also of the load balancer.
HttpAnswer answer_of_druid(World& world, const Server& server, Request& request);
/// The same, but each data source has `World::suffix_of_names`, also in the ids of its supervisor,
/// its tasks and its segments. The supervisors with an earlier suffix were terminated.
HttpAnswer answer_with_new_names(World& world, const Server& server, Request& request);
/// nullopt unless this is the request of `Setup::odd_request`.
HttpAnswer odd_answer_to(const World& world, const Request& request);
/// For the paths below /druid/v2/datasources/events.
HttpAnswer answer_about_segments(const World& world, const Process& broker, std::string_view path);
HttpAnswer answer_to_sample_query(const World& world, const Process& broker, Request& request);
bool wants_large_answer(const Request& request);
/// Call it if a query reaches the Historical. Notes the harm if that has virtual storage.
void forbid_download(const World& world, const Server& historical);
HttpAnswer answer_of_historical(const World& world, const Server& server, Request& request);

/// Of the leading Overlord. `path` begins with "supervisor".
HttpAnswer answer_about_supervisors(const World& world, const Server& overlord,
                                    std::string_view path);
std::string list_of_tasks(const Worker& worker, Time now);
std::string nightly_success(std::string id);
std::string report_of_task(const Worker& worker, Time now);
/// The roles under which the process is announced, as ZooKeeper has them.
std::vector<std::string_view> roles_of(const World& world, const Server& server);
std::string announcement_of(const Server& server);

net::HttpResponse answer_of_patroni(const World& world, const Server& server,
                                    std::string_view path);
net::Rows answer_of_postgresql(const World& world, const Server& server,
                               std::string_view statement);
net::Rows answer_of_mysql(const World& world, const Server& server, std::string_view statement);

/// The pods or the lock that `path` asks for, as JSON.
std::vector<std::string> objects_of_kubernetes(const World& world, std::string_view path);

/// A member's side of one connection.
struct MemberConnection {
    std::optional<int> elections{};  ///< of the member, when it granted the session
    std::string output{};
    bool is_closed = false;
};

/// Takes a four-letter word or a frame. Returns false if it must wait.
bool answer_of_member(const World& world, const Server& server, std::string_view request,
                      MemberConnection& connection);

using Znodes = std::map<std::string, net::NodeData, std::less<>>;
Znodes znodes_below(const World& world, std::string_view path);

}  // namespace druidwatch::simulation
