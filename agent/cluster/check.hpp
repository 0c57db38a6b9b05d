#pragma once

#include <any>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/masking.hpp"
#include "base/tier.hpp"
#include "cluster/observation_history.hpp"
#include "config/config.hpp"

namespace druidwatch::cluster {

/// What a request costs the server. `probes::Gate` limits the request accordingly.
enum class Cost : std::uint8_t {
    from_memory,
    /// Druid may wait for ZooKeeper, the leader or the metadata store before it answers.
    may_block,
    grows_with_data,  ///< it may block, too, and the Coordinator goes over all segments
    /// It may wait for data servers, but not for ZooKeeper or a leader. So it has a limit of its
    /// own.
    query_of_data,
    /// The same. But the next query needs other data servers, and shows which of them hangs.
    query_of_samples,
    /// The same. But no page needs it, so it must not take the place of a sample query.
    further_query,
    /// The same. But the operator has written it, so it may be slow, and must delay no other check.
    named_query,
    /// The leader reads the metadata store for it, and waits as long as the store hangs.
    reads_store,
    /// The same. But it may soon follow a read that hangs, and shows whether other connections of
    /// the leader work.
    tests_store,
    /// The Overlord asks tasks for it, and waits for minutes if one of them is frozen. That says
    /// nothing about the Overlord, so it must delay no other request.
    asks_tasks,
};

/// What `probes::Gate` proves right before it sends a request.
enum class Precondition : std::uint8_t {
    none,
    /// A new Coordinator says that it leads some milliseconds before it starts to poll its
    /// segments. A `loadstatus` in between can wait for the first poll while it holds the lock that
    /// this poll needs. Then the Coordinator hangs until it is restarted
    /// (SqlSegmentsMetadataManager.java, seen with Druid 33).
    polls_segments,
};

/// What is sent over HTTP: a GET of `path`, the query `sql`, or `native_query`. The
/// defaults are the careful ones.
struct CheckRequest {
    std::string_view path{};
    std::string_view sql{};           ///< must need no escapes in JSON
    std::string_view native_query{};  ///< JSON; the gate applies `with_limits`
    std::size_t max_body = 64 << 10;  ///< bytes of the answer
    Cost cost = Cost::may_block;
    Precondition precondition = Precondition::none;
    /// False for the requests that Druid answers to everybody. They show whether the node runs.
    bool needs_login = true;
    bool is_plain = false;  ///< `native_query` gets only an id, and not the agent's limits
    const config::NamedQuery* named_query = nullptr;  ///< then `sql` is its text, with any letters
};

/// A request that Druid answers from memory, and to everybody.
constexpr CheckRequest liveness_request(std::string_view path) {
    return {.path = path, .cost = Cost::from_memory, .needs_login = false};
}

/// When `HttpProbe` runs a check.
enum class Schedule {
    always,
    while_leading,  ///< only while the node is the leading Coordinator
    by_probe,       ///< the probe of its kind of node has code for it
};

/// What the share of a check's failures over time tells about its node: see `RecentFailures`.
enum class Signal : std::uint8_t {
    none,         ///< the check is too rare for a share, or users don't need what it asks for
    liveness,     ///< the process answers, and is ready
    work,         ///< it does what users need: a query, a request to the leader, a new session
    replication,  ///< a standby database gets the changes of its primary
};

/// Whether a failed request of a check is a proof that users' requests fail. A request that no user
/// sends must not page alone. `simulate --odd-answers` tests that for each check of Druid.
enum class RequestKind : std::uint8_t {
    /// No user sends it. A rule pages for its failure only if other witnesses agree.
    informs,
    /// Users or Druid's own processes send the same request, so its failure is theirs, too.
    common,
    /// No user sends it, but the rules take its failure for an outage. So the probe reports a
    /// failure only if a plain request fails, too: see `probes::druid::SpecialRequests`.
    special,
};

/// What it means if a check keeps failing at a node that works otherwise. There is no default, so
/// the author of each check must choose one of the three values below.
/// invariants/failing_checks.hpp acts on the choice.
struct FailureEffect {
    constexpr FailureEffect(bool is_judged, std::string_view row)
        : is_judged_by_rules(is_judged), hidden_page(row) {}

    bool is_judged_by_rules;
    std::string_view hidden_page;  ///< empty if no page depends on the check
};

/// The failure itself is a fault, and a rule tells of it. An example is `SELECT 1`.
inline constexpr FailureEffect judged_by_rules{true, {}};
/// The check is listed as not watched.
inline constexpr FailureEffect hides_no_page{false, {}};
/// The check is listed as not watched, and VerdictUnknown warns. `row` is a critical invariant that
/// needs the answer, such as "historical DataVanished".
constexpr FailureEffect hides_page(std::string_view row) { return {false, row}; }

/// All of a check that does not depend on the type of its answer.
struct CheckInfo {
    Tier tier;
    std::string_view id;  ///< public: the label `question` of metrics
    /// Public: on the page and in the API. Never change it: a replay finds the check by its title,
    /// and skips the answers of a title that it does not know.
    std::string_view title;
    config::PollInterval config::Poll::* interval;
    FailureEffect failure;
    CheckRequest request{.cost = Cost::from_memory};  ///< empty if the check does not use HTTP
    RequestKind kind = RequestKind::informs;
    /// The node answers it from memory, so it shows whether the node runs.
    bool is_liveness = false;
    Schedule schedule = Schedule::always;
    /// The first view is complete without it. That is also true if it may block.
    bool is_optional = false;
    /// False if the answer comes with a session that is open anyway, or from another process than
    /// the node. Then the page does not list it, and it does not show that the node is reached.
    bool is_listed = true;
    std::uint8_t answers_kept = 1;  ///< how many in a row the rules compare
    /// All nodes give nearly the same long answer, so a recording has only the differences.
    bool is_alike_on_all_nodes = false;
    /// It only shows what people have changed. So its answer says nothing about the node's health,
    /// and a missing right for it raises no alert.
    bool is_about_changes = false;
    Signal signal = is_liveness ? Signal::liveness : Signal::none;

    bool may_block() const { return request.cost != Cost::from_memory; }
    bool is_needed_for_first_view() const { return !may_block() && !is_optional; }
    /// The same request to another kind of node.
    constexpr CheckInfo in_tier(Tier other) const {
        auto info = *this;
        info.tier = other;
        return info;
    }
};

/// Declares one thing that the agent asks every node of a kind. Probes, view, reload, recording,
/// replay, page and metrics work from this declaration. Its address identifies the check.
///
/// `T` needs `describe` for the page, and BOOST_DESCRIBE for recordings. Every later release reads
/// these, so never rename a described field, and never use the name of a removed one again.
template <class Node, class T>
struct Check : CheckInfo {
    ObservationHistory<T>* (*history)(
        Node&);  ///< returns nullptr if the check does not apply to this node
    Result<T> (*parse)(int status, std::string_view body) = nullptr;  ///< for HTTP
    /// For a special request, unless its probe has code for that: another way to the same answer.
    CheckRequest plain_request{};
    Result<T> (*parse_plain)(int status, std::string_view body) = nullptr;

    ObservationHistory<T>* of(Node& node) const { return history(node); }
    const ObservationHistory<T>* of(const Node& node) const {
        return history(const_cast<Node&>(node));
    }
};

/// For `Check::history`: the answers are in this member of the node.
template <auto Member>
inline constexpr auto stored_in = [](auto& node) { return &(node.*Member); };

/// Has the declarations. Each stands beside its kind of node.
namespace checks {}

/// The table of all checks of a kind of node. Each kind specialises it.
template <class Node>
inline constexpr std::tuple<> checks_of{};

template <class... Checks, class Visit>
void for_each_check(const std::tuple<Checks...>& table, Visit visit) {
    // Not std::apply: the compiler would optimise all visits again in each of its three layers.
    [&]<std::size_t... Index>(std::index_sequence<Index...>) {
        (visit(std::get<Index>(table)), ...);
    }(std::index_sequence_for<Checks...>());
}

/// What one node has answered to one check, or how the check has failed. It never changes.
///
/// This is the only way from a probe to the view and the recording. So it masks the secrets in all
/// texts, also in those that a parser has not taken through `excerpt`.
class Answer {
  public:
    template <class Node, class T>
    Answer(const Check<Node, T>& check, std::string node, Observation<T> observation)
        : check_(&check), node_(std::move(node)) {
        mask_texts(observation.answer);
        observation_ = std::move(observation);
    }

    const std::string& node() const { return node_; }
    /// nullptr if this is the answer to another check.
    template <class Node, class T>
    const Observation<T>* to(const Check<Node, T>& check) const {
        return check_ == &check ? std::any_cast<Observation<T>>(&observation_) : nullptr;
    }

  private:
    const CheckInfo* check_;
    std::string node_;
    std::any observation_;
};

/// Sets for how long the node's answers count, by the intervals of the configuration.
template <class Node, class Table>
void set_intervals(Node& node, const Table& table, const config::Global& global) {
    for_each_check(table, [&](const auto& check) {
        if (auto* history = check.of(node))
            history->configure((global.poll.*check.interval).interval, global.poll_timeout,
                               check.answers_kept);
    });
}

}  // namespace druidwatch::cluster
