#pragma once

#include <functional>
#include <list>
#include <utility>

namespace druidwatch::exporters {

/// Keeps all open connections, ordered by how long they are idle. Their number must be limited,
/// because the probes need file descriptors. If there are too many, the one that is idle for
/// longest is closed, so that idle clients cannot keep a scrape out.
class ConnectionList {
  public:
    /// One connection in the list, for as long as this object exists.
    class Entry {
      public:
        Entry(ConnectionList& connections, std::function<void()> close)
            : connections_(&connections),
              place_(connections.closers_.insert(connections.closers_.end(), std::move(close))) {}
        ~Entry() { connections_->closers_.erase(place_); }
        Entry(const Entry&) = delete;
        Entry& operator=(const Entry&) = delete;

        /// Tells that the connection is in use now.
        void touch() {
            connections_->closers_.splice(connections_->closers_.end(), connections_->closers_,
                                          place_);
        }

      private:
        ConnectionList* connections_;
        std::list<std::function<void()>>::iterator place_;
    };

    std::size_t size() const { return closers_.size(); }

    /// Closes the connection that is idle for longest. It leaves the list a little later.
    void close_longest_idle() {
        if (closers_.empty()) return;
        closers_.front()();
        closers_.splice(closers_.end(), closers_, closers_.begin());
    }

    void close_all() {
        for (const auto& close : closers_) close();
    }

  private:
    std::list<std::function<void()>> closers_;
};

}  // namespace druidwatch::exporters
