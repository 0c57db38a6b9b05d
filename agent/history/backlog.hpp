#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "history/found.hpp"

namespace druidwatch::history {

/// What waits to be written: events, and the newest set of documents. If there are too many events,
/// the oldest ones are dropped.
class Backlog {
  public:
    static constexpr std::size_t capacity = 4096;
    static constexpr std::size_t batch = 256;  ///< how many events are taken at a time

    struct Part {
        std::vector<Event> events;
        std::optional<Documents> documents;
    };

    void add(std::vector<Event> events);
    /// Replaces one group of the set.
    void replace(Documents documents, const std::string& group = {});

    Part take();
    /// Puts back what could not be written. If there is a newer set of documents by now, that one
    /// stays.
    void put_back(Part part);

    bool empty() const { return events_.empty() && !have_documents_changed_; }
    std::uint64_t dropped() const { return dropped_; }

  private:
    void shorten();

    std::deque<Event> events_;
    std::map<std::string, Documents> documents_;
    bool have_documents_changed_ = false;
    std::uint64_t dropped_ = 0;
};

}  // namespace druidwatch::history
