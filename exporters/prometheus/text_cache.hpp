#pragma once

#include <functional>
#include <string>
#include <unordered_map>

#include <prometheus/metric_family.h>

namespace druidwatch::exporters {

/// Keeps the text that prometheus-cpp has written for a group of series, for the next scrape. The
/// library needs about 3 µs for a line, and most series of a healthy cluster never change.
///
/// The web server owns the cache, and uses it in its own thread only.
class TextCache {
  public:
    /// Calls `write`, unless the two last scrapes had the same series with the same values.
    std::string text_of(const prometheus::MetricFamily& series,
                        const std::function<std::string()>& write);

    /// Forgets what this scrape has not used.
    void end_scrape();

  private:
    struct Entry {
        std::string compressed;  ///< empty while the series were seen only once
        std::size_t size = 0;
    };

    // By a hash of names, labels and values.
    std::unordered_map<std::size_t, Entry> of_last_scrape_;
    std::unordered_map<std::size_t, Entry> of_this_scrape_;
};

}  // namespace druidwatch::exporters
