#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include <boost/asio/awaitable.hpp>

#include "net/loop/background.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// Answers what the agent knew at a moment, by its recording. A replay takes up to some seconds,
/// and a disk may hang. So each answer is made on a thread of its own.
class RecordingLookup {
  public:
    /// A replay needs memory. So one runs, and one waits.
    static constexpr std::size_t at_once = 2;

    template <class T>
    using Answer = boost::asio::awaitable<std::expected<T, std::string>>;

    /// `folder` has the recording; empty: nothing is recorded.
    explicit RecordingLookup(std::string folder) : folder_(std::move(folder)) {}
    ~RecordingLookup() { stop(); }
    RecordingLookup(const RecordingLookup&) = delete;
    RecordingLookup& operator=(const RecordingLookup&) = delete;

    /// Tells whether the client has left. Then the search for its answer ends.
    using HasLeft = std::function<bool()>;

    /// Whether another moment may be looked up now. The functions below must be called on the web
    /// server's thread.
    bool has_room() const {
        return under_way_ < at_once && !(is_downloaded() && download_bytes_ > 8 << 20);
    }

    /// What the agent knew at that time. The error says why the recording does not tell it. Ask
    /// only if `has_room`.
    Answer<watch::SnapshotPtr> snapshot_at(WallTime at, HasLeft has_left);

    /// Whether somebody downloads the recording now. It may be large, so only one client may.
    bool is_downloaded() const { return !download_.expired(); }

    /// Begins a download, which lasts as long as the result exists.
    std::shared_ptr<const void> begin_download();

    /// The recording from `from` to `to`, and as much before as a replay needs: files of gzip, one
    /// after the other.
    Answer<std::string> recorded(WallTime from, WallTime to, HasLeft has_left);

    /// From now on, no thread answers. Call it while the server's loop still exists.
    void stop();

  private:
    /// Also belongs to the threads, which may still run when this object is gone.
    struct State {
        std::mutex one_at_a_time;
        std::mutex mutex;
        bool is_stopped = false;
    };
    struct Found {
        WallTime at;
        watch::SnapshotPtr snapshot;
    };

    template <class T, class Work>
    Answer<T> on_thread(HasLeft has_left, Work work);

    std::string folder_;
    std::size_t under_way_ = 0;
    std::weak_ptr<const void> download_;
    std::size_t download_bytes_ = 0;
    std::optional<Found> last_;  ///< a page asks for several documents of one moment
    std::shared_ptr<State> shared_ = std::make_shared<State>();
    net::Background background_;
};

}  // namespace druidwatch::exporters
