#include "history/history_database.hpp"

#include <utility>

namespace druidwatch::history {

HistoryDatabase::HistoryDatabase(config::Storage storage, Run run, os::Log log)
    : storage_(std::move(storage)), run_(std::move(run)), log_(std::move(log)) {
    status_.since = run_.seen;
}

bool HistoryDatabase::open(WallTime now) {
    if (store_) {
        const auto there = store_->still_there();
        if (there) return true;
        fail(there.error(), now);
    }
    auto opened = HistoryTables::open(storage_.path, now, std::exchange(damaged_, false));
    if (!opened) return fail(opened.error(), now);
    store_.emplace(*std::move(opened));
    if (!store_->set_aside().empty()) {
        log_.warn(
            "the history was corrupt: the agent has renamed the file, and copied its readable rows "
            "into a new one",
            {{"file", store_->set_aside()}});
    }
    documents_unsaved_ = documents_.has_value();
    if (begun_) return true;
    const auto before = store_->cut_off();
    if (!before) return fail(before.error(), now);
    if (*before) {
        cut_off_ = Event{.at = (*before)->seen,
                         .what = AgentChange{.stopped = true,
                                             .cut_off = true,
                                             .agent = (*before)->agent,
                                             .version = (*before)->version}};
    }
    begun_ = true;
    return true;
}

std::optional<Documents> HistoryDatabase::read_documents(WallTime now) {
    if (!open(now)) return {};
    auto found = store_->documents();
    if (found) return *std::move(found);
    fail(found.error(), now);
    return {};
}

bool HistoryDatabase::write(const Backlog::Part& part, WallTime now) {
    auto run = run_;
    run.seen = now;
    return put(part, run, now);
}

bool HistoryDatabase::write_last(const Backlog::Part& part, WallTime now) {
    return put(part, {}, now);
}

bool HistoryDatabase::put(const Backlog::Part& part, std::optional<Run> run, WallTime now) {
    if (part.documents) {
        documents_ = part.documents;
        documents_unsaved_ = true;
    }
    if (!open(now)) return false;
    std::vector<Event> events;
    if (cut_off_) events.push_back(*cut_off_);
    events.insert(events.end(), part.events.begin(), part.events.end());
    const Batch batch{.events = events,
                      .documents = documents_unsaved_ ? &*documents_ : nullptr,
                      .run = std::move(run)};
    auto done = store_->write(batch);
    if (!done && done.error().kind == Error::Kind::full) {
        // Deletes the oldest events to make room for the new ones. Deletes about twice as many,
        // because deleted rows leave gaps.
        done = store_->write(batch, 2 * events.size() + 64);
    }
    if (!done) return fail(done.error(), now);
    cut_off_.reset();
    documents_unsaved_ = false;
    status_.written += events.size();
    succeed(now);
    return true;
}

bool HistoryDatabase::tidy(WallTime now) {
    if (!write({}, now)) return false;
    const auto forgotten = store_->forget_before(now - storage_.retention, forgotten_at_once);
    if (!forgotten) return fail(forgotten.error(), now);
    return *forgotten == forgotten_at_once;
}

std::optional<Found> HistoryDatabase::find(const Query& query, WallTime now) {
    if (!open(now)) return {};
    auto found = store_->find(query);
    if (!found && found.error().kind == Error::Kind::corrupt) {
        fail(found.error(), now);
        if (!write({}, now)) return {};
        found = store_->find(query);
    }
    if (found) return *std::move(found);
    fail(found.error(), now);
    return {};
}

bool HistoryDatabase::scan(const Scan& wanted, const TakeEvent& take, WallTime now) {
    if (!open(now)) return false;
    const auto done = store_->scan(wanted, take);
    return done || fail(done.error(), now);
}

bool HistoryDatabase::fail(const Error& trouble, WallTime now) {
    damaged_ = trouble.kind == Error::Kind::corrupt;
    // A full disk does not harm the connection. After any other error, a new connection is safer.
    if (trouble.kind != Error::Kind::full) store_.reset();
    if (status_.ok) status_.since = now;
    if (status_.ok || status_.last_error != trouble.what) {
        log_.warn(
            "the history can't be written: the agent keeps new events in memory and tries again",
            {{"why", trouble.what}});
    }
    status_.ok = false;
    status_.last_error = trouble.what;
    reported_ = true;
    return false;
}

void HistoryDatabase::succeed(WallTime now) {
    if (status_.ok && reported_) return;
    log_.info(status_.ok ? "the history is written" : "the history is written again",
              {{"path", storage_.path}});
    if (!status_.ok) status_.since = now;
    status_.ok = true;
    status_.last_error.clear();
    reported_ = true;
}

}  // namespace druidwatch::history
