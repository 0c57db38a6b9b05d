#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "probes/mysql/dialect.hpp"
#include "probes/mysql/figures.hpp"

namespace druidwatch::probes::mysql {

/// How much a server is asked.
enum class Extent {
    whole,
    /// Which server it is, and whether it takes writes. Less is asked, because some servers write
    /// the other statements into their slow log, and the agent can't prevent that at an endpoint.
    /// What its group says, only the node itself is asked.
    role,
};

/// Knows which statements are worth sending to a server. It leaves out those that are useless
/// there, unknown to the server, or not permitted. What the server has refused is tried again after
/// `retry_after`, and in each new session.
class UsableStatements {
  public:
    static constexpr std::chrono::minutes retry_after{5};

    explicit UsableStatements(Dialect dialect, Extent extent = Extent::whole)
        : dialect_(dialect), extent_(extent) {}

    const Dialect& dialect() const { return dialect_; }

    /// Returns an empty text if the statement would tell nothing.
    std::string statement(Part part, std::string_view druid_user) const {
        return statement_of(dialect_, part, druid_user, tables_);
    }

    /// Returns the statements in the order in which they are asked. `identity` is always the first.
    std::vector<Part> wanted(Monotonic now) const;

    /// Learns from the server's settings what else is worth asking.
    void learn(const Figures& settings);

    /// Call it when a statement failed. `error` is the server's error number. A statement that is
    /// not permitted or not known is left out from now on. Returns the reason as a text for people:
    /// the missing grant for `account`, or the server's error text. Returns an empty text if there
    /// is another statement for this part: then ask again.
    std::string refused(Part part, unsigned error, const Failure& failure, std::string_view account,
                        Monotonic now);

    /// Returns which statements are left out now, and why.
    std::map<Part, std::string> left_out(Monotonic now) const;
    bool is_left_out(Part part, Monotonic now) const;

  private:
    struct LeftOut {
        Monotonic since;
        std::string why;
    };

    bool is_of_use(Part part) const;

    Dialect dialect_;
    Extent extent_;
    bool has_figures_ = false;  ///< it has semi-synchronous replication or a group
    bool in_group_ = false;     ///< it has Group Replication
    bool in_aurora_ = false;
    Tables tables_ = Tables::filled;
    std::map<Part, LeftOut> left_out_;
};

}  // namespace druidwatch::probes::mysql
