#pragma once

#include <map>

#include "cluster/druid/own_failures.hpp"
#include "net/loop/loop.hpp"
#include "probes/druid/backoff.hpp"

namespace druidwatch::probes::druid {

enum class Form {
    special,  ///< the request of the check
    plain,    ///< the request that a user would send for the same thing
};

enum class ReplyKind {
    works,
    explained,    ///< such as a refused connection, a timeout, or a missing right
    unexplained,  ///< an error or a form of answer that the agent does not know
};

ReplyKind kind_of(const Failure& failure);

/// What has become of a request in one of its forms.
template <class T>
struct Reply {
    T result;
    ReplyKind kind = ReplyKind::works;
    std::string error{};
    /// For a plain request that does not work: its result tells more than that of the special one.
    bool is_more_exact = false;
};

/// Sends the special requests to one node, so that a request that no user sends can't page alone.
///
/// A setting or a new release of Druid may break such a request, and nothing else. So if it fails
/// for an unknown reason, the plain request follows. If that fails too, the check has failed. If
/// only the special request fails, the check goes on with the plain one, and so still finds an
/// outage. The rules learn of that from `own_failures`.
class SpecialRequests {
  public:
    /// A server that fails at random must not pass for one that fails only the special request. Nor
    /// must a load balancer that takes a good and a bad Broker in turn.
    static constexpr int plain_proofs = 3;

    /// `on_change` is called when `own_failures` may have changed.
    SpecialRequests(const net::Loop& loop, std::function<void()> on_change)
        : loop_(loop), on_change_(std::move(on_change)) {}

    /// Returns the result that the check must report; nullopt if the gate has refused the request.
    /// `send(form)` returns a `Task` with an optional `Reply<T>`. `subject` tells the requests of
    /// one check apart, such as the queries of two data sources.
    template <class T, class Send>
    net::Task<std::optional<T>> ask(const cluster::CheckInfo& check, std::string subject,
                                    Send send) {
        const Key key{check.id, std::move(subject)};
        const auto known = failures_.find(key);
        const bool is_known = known != failures_.end();
        if (is_known && known->second.backoff.pauses(loop_.now().mono)) {
            auto plain = co_await send(Form::plain);
            if (plain && plain->kind != ReplyKind::works) note_failure_of_plain(key);
            co_return result_of(std::move(plain));
        }

        auto first = co_await send(Form::special);
        if (first && first->kind == ReplyKind::works) note_success(key);
        if (!first || first->kind != ReplyKind::unexplained || fails_now_and_then(key))
            co_return result_of(std::move(first));
        std::optional<Reply<T>> plain;
        for (int i = 0; i < (is_known ? 1 : plain_proofs); ++i) {
            plain = co_await send(Form::plain);
            if (plain && plain->kind == ReplyKind::works) continue;
            if (plain) note_failure_of_plain(key);
            const bool prefers_plain = is_known || (plain && plain->is_more_exact);
            co_return result_of(std::move(prefers_plain ? plain : first));
        }
        if (!is_known) {
            // The fault may have ended between the two forms.
            const auto again = co_await send(Form::special);
            if (!again || again->kind != ReplyKind::unexplained)
                co_return result_of(std::move(first));
        }
        note_own_failure(key, {std::string(check.title), first->error});
        co_return result_of(std::move(plain));
    }

    /// Without `also_new`, only the failures that have come again after a pause.
    cluster::OwnFailures own_failures(bool also_new);

  private:
    using Key = std::pair<std::string_view, std::string>;  ///< the check's id, and the subject
    struct KnownFailure {
        cluster::OwnFailure failure;
        Backoff backoff{};
        bool is_new = true;
    };
    struct FailureOfPlain {
        Monotonic at;
        bool has_special_worked_since = false;
    };

    template <class T>
    static std::optional<T> result_of(std::optional<Reply<T>> reply) {
        return reply ? std::optional(std::move(reply->result)) : std::nullopt;
    }
    void note_own_failure(const Key& key, cluster::OwnFailure failure);
    void note_failure_of_plain(const Key& key);
    void note_success(const Key& key);
    bool fails_now_and_then(const Key& key) const;

    const net::Loop& loop_;
    std::function<void()> on_change_;
    std::map<Key, KnownFailure> failures_;
    std::map<Key, FailureOfPlain> failures_of_plain_;  ///< the last one of each request
};

}  // namespace druidwatch::probes::druid
