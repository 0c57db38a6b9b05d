#pragma once

#include <functional>
#include <string>
#include <unordered_map>

#include "config/own_labels.hpp"

namespace druidwatch::exporters {

/// Keeps the text that prometheus-cpp has written for a group of series, for the next scrape. The
/// library needs about 3 µs for a line, and only the value at the end of a line ever changes.
///
/// The web server owns the cache, and uses it in its own thread only.
class TextCache {
  public:
    /// Forgets what the last scrape has not used, and everything if the operator's labels differ.
    void begin_scrape(const config::OwnLabels& labels);

    /// Calls `write`, unless the last scrape had the same `key`: a hash of names and labels.
    std::string text_of(std::size_t key, const std::function<std::string()>& write);

  private:
    struct Entry {
        std::string compressed;
        std::size_t size = 0;
    };

    config::OwnLabels labels_;
    std::unordered_map<std::size_t, Entry> of_last_scrape_;
    std::unordered_map<std::size_t, Entry> of_this_scrape_;
};

/// What the web server keeps from one scrape to the next.
struct MetricsCache {
    TextCache lines;
    /// While the agent is overloaded: the last compressed answer, and the time of its snapshot.
    std::string last_answer;
    Monotonic last_answer_as_of;
};

}  // namespace druidwatch::exporters
