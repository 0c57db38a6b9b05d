#include "history/history_writer.hpp"

#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>

#include "history/history_database.hpp"
#include "history/ring.hpp"
#include "net/backoff.hpp"

namespace druidwatch::history {
namespace {

constexpr milliseconds tidy_every{30s};
constexpr milliseconds first_retry{1s};
constexpr milliseconds longest_retry{15s};
/// If one call takes longer, the disk hangs.
constexpr milliseconds hanging_after{10s};
constexpr std::size_t lookups_at_once = 16;

net::Backoff new_backoff() { return {first_retry, longest_retry}; }

}  // namespace

/// The archive and its thread own this together. If the thread hangs at the disk, the archive
/// leaves it behind.
struct HistoryWriter::State {
    using Answer = std::optional<Found>;
    struct Lookup {
        std::function<Answer(HistoryDatabase&, WallTime now)> read;
        std::promise<Answer> answer;
    };

    State(HistorySettings what, Clock time, os::Log journal)
        : settings(std::move(what)), clock(std::move(time)), log(std::move(journal)) {}

    const HistorySettings settings;
    const Clock clock;
    const os::Log log;

    std::mutex mutex;  // for everything below
    std::condition_variable work_to_do;
    Ring ring;
    Backlog backlog;
    std::optional<Documents> remembered;
    std::uint64_t stored_edition = 0;
    std::deque<Lookup> lookups;
    HistoryStatus status;
    std::optional<Instant> busy_since;  ///< set while the thread uses the disk
    bool reported_hanging = false;
    bool stopping = false;

    Event agent_changed(bool stopped) const {
        return {.at = clock().wall,
                .what = AgentChange{
                    .stopped = stopped, .agent = settings.agent, .version = settings.version}};
    }

    void record(std::vector<Event> events) {
        ring.add(events, clock().wall);
        if (settings.storage) backlog.add(std::move(events));
    }

    void run(std::promise<void> has_tried_to_read);
    /// Lets the thread read, and waits for its answer.
    Answer ask(Lookup lookup, milliseconds wait);

  private:
    /// Runs work that may block. Releases the lock for that time.
    template <class Work>
    auto run_without_lock(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper, Work work);
    void read(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper);
    void write(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper);
    void answer(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper);
    /// Writes what is left and records the end of the run. Answers the open lookups with nothing.
    void write_rest(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper);

    net::Backoff backoff_ = new_backoff();
    Monotonic write_at_{};  ///< the disk failed: do not try again before this time
    Monotonic tidy_at_{};
};

template <class Work>
auto HistoryWriter::State::run_without_lock(std::unique_lock<std::mutex>& lock,
                                            HistoryDatabase& keeper, Work work) {
    const auto now = clock();
    busy_since = now;
    lock.unlock();
    auto result = work(now.wall);
    lock.lock();
    busy_since.reset();
    reported_hanging = false;
    status = keeper.status();
    return result;
}

void HistoryWriter::State::run(std::promise<void> has_tried_to_read) {
    std::unique_lock lock(mutex);
    HistoryDatabase keeper(*settings.storage, {settings.agent, settings.version, clock().wall},
                           log);
    read(lock, keeper);
    has_tried_to_read.set_value();
    while (!stopping) {
        const auto now = std::chrono::steady_clock::now();
        if (!remembered && now >= write_at_) {
            read(lock, keeper);
        } else if (!backlog.empty() && now >= write_at_) {
            write(lock, keeper);
        } else if (!lookups.empty()) {
            answer(lock, keeper);
        } else if (now >= std::max(tidy_at_, write_at_)) {
            const bool more =
                run_without_lock(lock, keeper, [&](WallTime at) { return keeper.tidy(at); });
            if (!more) tidy_at_ = now + tidy_every;
        } else {
            const bool is_all_done = remembered && backlog.empty();
            work_to_do.wait_until(lock, is_all_done ? std::max(tidy_at_, write_at_) : write_at_);
        }
    }
    write_rest(lock, keeper);
}

void HistoryWriter::State::read(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper) {
    remembered =
        run_without_lock(lock, keeper, [&](WallTime now) { return keeper.read_documents(now); });
    if (!remembered) {
        write_at_ = std::chrono::steady_clock::now() + backoff_.next_pause();
    } else if (remembered->empty()) {
        backlog.hold_documents(false);
    }
}

void HistoryWriter::State::write(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper) {
    auto part = backlog.take();
    if (run_without_lock(lock, keeper, [&](WallTime now) { return keeper.write(part, now); })) {
        backoff_ = new_backoff();
        if (part.documents) stored_edition = part.edition;
        return;
    }
    backlog.put_back(std::move(part));
    write_at_ = std::chrono::steady_clock::now() + backoff_.next_pause();
}

void HistoryWriter::State::answer(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper) {
    auto lookup = std::move(lookups.front());
    lookups.pop_front();
    lookup.answer.set_value(
        run_without_lock(lock, keeper, [&](WallTime now) { return lookup.read(keeper, now); }));
}

void HistoryWriter::State::write_rest(std::unique_lock<std::mutex>& lock, HistoryDatabase& keeper) {
    if (!remembered) read(lock, keeper);
    while (true) {
        const auto last = backlog.take();
        const bool more = !backlog.empty();
        const bool done = run_without_lock(lock, keeper, [&](WallTime now) {
            return more ? keeper.write(last, now) : keeper.write_last(last, now);
        });
        if (!done || !more) break;
    }
    for (auto& lookup : lookups) lookup.answer.set_value({});
    lookups.clear();
}

HistoryWriter::HistoryWriter(HistorySettings settings, Clock clock, os::Log log)
    : shared_(std::make_shared<State>(std::move(settings), std::move(clock), std::move(log))) {
    shared_->status.since = shared_->clock().wall;
    shared_->record({shared_->agent_changed(false)});
    if (!shared_->settings.storage) {
        shared_->remembered.emplace();
        return;
    }
    shared_->backlog.hold_documents(true);
    std::promise<void> has_tried;
    const auto first_try = has_tried.get_future();
    thread_ = os::DiskThread(
        [shared = shared_, at = std::move(has_tried)]() mutable { shared->run(std::move(at)); });
    first_try.wait_for(max_wait);
}

HistoryWriter::~HistoryWriter() {
    if (!shared_->settings.storage) return;
    {
        const std::lock_guard lock(shared_->mutex);
        shared_->record({shared_->agent_changed(true)});
        shared_->stopping = true;
        shared_->work_to_do.notify_all();
    }
    thread_.end_within(max_wait);
}

std::optional<Documents> HistoryWriter::remembered() const {
    const std::lock_guard lock(shared_->mutex);
    return shared_->remembered;
}

void HistoryWriter::replace_remembered() {
    const std::lock_guard lock(shared_->mutex);
    if (!shared_->remembered) return;
    shared_->remembered.emplace();
    shared_->backlog.hold_documents(false);
    shared_->work_to_do.notify_all();
}

void HistoryWriter::record(std::vector<Event> events) {
    if (events.empty()) return;
    const std::lock_guard lock(shared_->mutex);
    shared_->record(std::move(events));
    shared_->work_to_do.notify_all();
}

void HistoryWriter::remember(Documents documents, const std::string& group) {
    if (!shared_->settings.storage) return;
    const std::lock_guard lock(shared_->mutex);
    shared_->backlog.replace(std::move(documents), group);
    shared_->work_to_do.notify_all();
}

std::uint64_t HistoryWriter::edition() const {
    const std::lock_guard lock(shared_->mutex);
    return shared_->backlog.edition();
}

bool HistoryWriter::has_stored(std::uint64_t edition) const {
    const std::lock_guard lock(shared_->mutex);
    return shared_->stored_edition >= edition;
}

std::optional<HistoryStatus> HistoryWriter::status() const {
    if (!shared_->settings.storage) return {};
    const std::lock_guard lock(shared_->mutex);
    auto status = shared_->status;
    status.dropped = shared_->backlog.dropped();
    if (shared_->busy_since && shared_->clock().mono - shared_->busy_since->mono > hanging_after) {
        status.ok = false;
        status.since = shared_->busy_since->wall;
        status.last_error = shared_->settings.storage->path + ": the disk does not answer";
        if (!std::exchange(shared_->reported_hanging, true)) {
            shared_->log.warn("the history can't be written", {{"why", status.last_error}});
        }
    }
    return status;
}

HistoryWriter::State::Answer HistoryWriter::State::ask(Lookup lookup, milliseconds wait) {
    auto result = lookup.answer.get_future();
    {
        const std::lock_guard lock(mutex);
        if (!settings.storage || !status.ok || lookups.size() >= lookups_at_once) return {};
        lookups.push_back(std::move(lookup));
        work_to_do.notify_all();
    }
    return result.wait_for(wait) == std::future_status::ready ? result.get() : Answer();
}

Found HistoryWriter::find(const Query& query) const {
    const auto read = [query](HistoryDatabase& keeper, WallTime now) {
        return keeper.find(query, now);
    };
    if (auto found = shared_->ask({read, {}}, max_wait)) return *std::move(found);
    const std::lock_guard lock(shared_->mutex);
    return shared_->ring.find(query);
}

bool HistoryWriter::scan(const Scan& wanted, TakeEvent take) const {
    const auto read = [wanted, take = std::move(take)](HistoryDatabase& keeper, WallTime now) {
        return keeper.scan(wanted, take, now) ? Found() : State::Answer();
    };
    return shared_->ask({read, {}}, hanging_after).has_value();
}

std::vector<Event> HistoryWriter::recent_events() const {
    const std::lock_guard lock(shared_->mutex);
    return shared_->ring.for_report();
}

}  // namespace druidwatch::history
