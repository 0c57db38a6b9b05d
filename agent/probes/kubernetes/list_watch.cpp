#include "probes/kubernetes/list_watch.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "probes/kubernetes/fields.hpp"

namespace druidwatch::probes::kubernetes {

ListWatch::ListWatch(std::string resource, std::string filter, std::string filter_value,
                     Store store)
    : resource_(std::move(resource)),
      filter_(std::move(filter)),
      filter_value_(std::move(filter_value)),
      store_(std::move(store)) {}

std::string ListWatch::next_target(const std::string& pod_namespace) const {
    const auto encoded = [](const std::string& text) {
        return boost::urls::encode(text, boost::urls::unreserved_chars);
    };
    auto target = fmt::format("/api/v1/namespaces/{}/{}?", encoded(pod_namespace), resource_);
    // A page must fit into memory, and its parsing delays the probes.
    target += is_watch_next()
                  ? fmt::format(
                        "watch=true&allowWatchBookmarks=true&timeoutSeconds={}&resourceVersion={}",
                        watch_time.count(), encoded(version_))
                  : "limit=100";
    if (!next_page_.empty()) target += "&continue=" + encoded(next_page_);
    if (!filter_value_.empty()) target += fmt::format("&{}={}", filter_, encoded(filter_value_));
    return target;
}

bool ListWatch::take_events(std::string_view bytes) {
    while (const auto parts = split_at_first(bytes, '\n')) {
        take_event(parse_json(std::exchange(line_, {}).append(parts->before)));
        bytes = parts->after;
    }
    has_watch_failed_ |= line_.append(bytes).size() > max_page_bytes;
    return !has_watch_failed_;
}

/// Reads one line of a watch. If the version is too old, the status is still 200:
///
///     {"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"592"}}}
///     {"type":"ERROR","object":{"kind":"Status","reason":"Expired","code":410}}
void ListWatch::take_event(const boost::json::value& event) {
    const auto type = text_at(event, "/type");
    const auto version = text_at(event, "/object/metadata/resourceVersion");
    has_watch_failed_ |= type == "ERROR" || version.empty();
    if (has_watch_failed_) return;
    version_ = version;
    if (type != "BOOKMARK") take_object(event.at("object"), type != "DELETED");
}

void ListWatch::take_object(const boost::json::value& object, bool exists) {
    const std::string name(text_at(object, "/metadata/name"));
    unlisted_.erase(name);
    kept_.erase(name);
    if (store_(name, exists ? &object : nullptr)) kept_.insert(name);
}

/// Reads {"metadata":{"resourceVersion":"592","continue":"eyJ2"},"items":[]}
milliseconds ListWatch::take_page(std::string_view body) {
    const auto page = parse_json(body);
    const auto version = text_at(page, "/metadata/resourceVersion");
    if (version.empty()) return list_again("the answer is no list of Kubernetes: " + excerpt(body));
    if (next_page_.empty()) unlisted_ = kept_;
    for (const auto& item : items_at(page, "/items")) take_object(item, true);
    next_page_ = text_at(page, "/metadata/continue");
    if (!next_page_.empty()) return 0ms;
    for (const auto& name : std::exchange(unlisted_, {})) {
        kept_.erase(name);
        store_(name, nullptr);
    }
    version_ = version;
    was_listed_ = true;
    error_.clear();
    return 0ms;
}

/// After a failure, only a list shows at once that the server is back.
milliseconds ListWatch::list_again(std::string error) {
    version_.clear();
    next_page_.clear();
    error_ = std::move(error);
    return backoff_.next_pause();
}

milliseconds ListWatch::finish(const Result<net::HttpResponse>& response) {
    line_.clear();
    if (std::exchange(has_watch_failed_, false) || (response && response->status == 410))
        return list_again(error_);
    if (!response) return list_again(to_string(response.error()));
    if (response->status != 200) {
        const auto status = parse_json(response->body);
        const auto message = text_at(status, "/message");
        const auto pause =
            list_again(fmt::format("the API server answers {}: {}", response->status,
                                   excerpt(message.empty() ? response->body : message, 300)));
        return std::max<milliseconds>(pause, std::min<seconds>(response->retry_after, 10min));
    }
    if (!is_watch_next()) return take_page(response->body);
    // A proxy may end each watch at once.
    if (response->answered.mono - response->asked.mono < 5s) return backoff_.next_pause();
    backoff_.begin_anew();
    return 0ms;
}

}  // namespace druidwatch::probes::kubernetes
