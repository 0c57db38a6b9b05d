#include "probes/kubernetes/api_reader.hpp"

#include "net/loop/off_loop.hpp"
#include "probes/kubernetes/api_access.hpp"
#include "probes/kubernetes/list_watch.hpp"

namespace druidwatch::probes::kubernetes {

net::Task<std::expected<std::vector<ListedPod>, std::string>> ApiReader::pods_in(
    std::string pod_namespace) {
    std::vector<ListedPod> pods;
    ListWatch list("pods", "", "", [&](const std::string&, const Json* object) {
        if (auto pod = parse_any_pod(*object)) pods.push_back(*std::move(pod));
        return false;
    });
    while (!list.was_listed()) {
        const auto page = co_await get(list.next_target(pod_namespace));
        if (const auto pause = list.finish(page); pause > 0ms)
            co_return std::unexpected(list.error().empty() ? "the list has expired" : list.error());
    }
    co_return pods;
}

net::Task<std::map<std::string, std::string>> ApiReader::zones_of(std::set<std::string> workers) {
    std::map<std::string, std::string> zones;
    for (const auto& worker : workers) {
        // The name may come from a client of the agent's API, and must not change the path.
        if (worker.empty() || worker.starts_with('.') ||
            worker.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") != worker.npos)
            continue;
        const auto response = co_await get("/api/v1/nodes/" + worker);
        if (response && response->status == 404) continue;
        if (!response || response->status != 200) break;
        zones[worker] =
            text_at(parse_json(response->body), "/metadata/labels/topology.kubernetes.io~1zone");
    }
    co_return zones;
}

net::Task<Result<net::HttpResponse>> ApiReader::get(std::string target) {
    if (!credentials_) {
        const auto read_files = std::bind_front(read_api_access, settings_);
        const auto read = co_await net::run_off_loop(loop_, loop_.in(timeout_), read_files);
        const auto access = read.value_or(std::unexpected("its files can't be read in time"));
        if (!access)
            co_return std::unexpected(Failure{Reason::authentication, "login",
                                              cluster::KubernetesView::node, access.error()});
        url_ = access->url;
        credentials_ = std::make_shared<net::HttpCredentials>(access->credentials);
    }
    net::HttpRequest request{.url = url_ + target,
                             .deadline = timeout_,
                             .max_body = ListWatch::max_page_bytes,
                             .credentials = credentials_};
    co_return co_await http_.send(std::move(request));
}

}  // namespace druidwatch::probes::kubernetes
