#include "probes/kubernetes/zones.hpp"

#include "base/json_fields.hpp"
#include "net/http/http.hpp"
#include "net/loop/off_loop.hpp"
#include "probes/kubernetes/api_access.hpp"
#include "probes/kubernetes/list_watch.hpp"
#include "probes/kubernetes/objects.hpp"

namespace druidwatch::probes::kubernetes {

net::Task<std::map<std::string, std::string>> read_zones(net::Loop& loop,
                                                         config::Kubernetes settings,
                                                         std::vector<cluster::Pod> pods,
                                                         milliseconds timeout) {
    std::map<std::string, std::string> zones;
    const auto read_files = std::bind_front(read_api_access, settings);
    const auto access = co_await net::run_off_loop(loop, loop.in(timeout), read_files);
    if (!access || !*access) co_return zones;
    net::HttpClient http(loop);
    for (const auto& pod : pods) {
        if (pod.worker.empty() || zones.contains(pod.worker)) continue;
        net::HttpRequest request{
            .url = (*access)->url + "/api/v1/nodes/" + pod.worker,
            .deadline = timeout,
            .max_body = ListWatch::max_page_bytes,
            .credentials = std::make_shared<net::HttpCredentials>((*access)->credentials)};
        const auto response = co_await http.send(std::move(request));
        if (!response || response->status == 401 || response->status == 403) break;
        zones[pod.worker] =
            text_at(parse_json(response->body), "/metadata/labels/topology.kubernetes.io~1zone");
    }
    co_return zones;
}

}  // namespace druidwatch::probes::kubernetes
