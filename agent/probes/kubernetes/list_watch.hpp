#pragma once

#include <functional>
#include <set>

#include <boost/json/value.hpp>

#include "net/backoff.hpp"
#include "net/http/http.hpp"

namespace druidwatch::probes::kubernetes {

/// Follows the objects of one kind: lists them in pages, and then watches for changes. It only
/// decides what to ask next and when, and does no I/O.
///
/// The rules are in "Kubernetes API Concepts", under "Efficient detection of changes".
class ListWatch {
  public:
    /// A watch is silent while nothing changes. So only its end shows that the server is there.
    static constexpr seconds watch_time{50};
    static constexpr std::size_t max_page_bytes = 16 << 20;

    /// Gets each new or changed object, or nullptr if it is gone. Returns whether it keeps the
    /// object.
    using Store = std::function<bool(const std::string& name, const boost::json::value* object)>;

    /// For example "pods", "labelSelector" and "app=druid".
    ListWatch(std::string resource, std::string filter, std::string filter_value, Store store);

    /// Path and query of the next request.
    std::string next_target(const std::string& pod_namespace) const;
    bool is_watch_next() const { return !version_.empty(); }

    /// Takes a part of the answer to a watch. Returns false if the request should end.
    bool take_events(std::string_view bytes);
    /// Takes the end of a request. Returns how long to wait before the next one.
    milliseconds finish(const Result<net::HttpResponse>& response);

    bool was_listed() const { return was_listed_; }
    /// Why the objects are not up to date; else empty.
    const std::string& error() const { return error_; }

  private:
    void take_event(const boost::json::value& event);
    void take_object(const boost::json::value& object, bool exists);
    milliseconds take_page(std::string_view body);
    milliseconds list_again(std::string error);

    std::string resource_;
    std::string filter_;
    std::string filter_value_;
    Store store_;
    std::set<std::string> kept_;
    std::set<std::string> unlisted_;  ///< kept objects that the pages so far do not have
    std::string next_page_;
    std::string version_;  ///< resourceVersion; empty until a list is whole
    std::string line_;     ///< the beginning of the next event
    bool has_watch_failed_ = false;
    bool was_listed_ = false;
    std::string error_;
    net::Backoff backoff_{1s, 30s};
};

}  // namespace druidwatch::probes::kubernetes
