#pragma once

#include <map>

#include "cluster/changes/change.hpp"

namespace druidwatch::history {

/// Limits how many changes of one cluster the history gets in a day (UTC). So a process that
/// crashes again and again, or a script that updates a lookup each minute, can't fill the disk.
class ChangeQuota {
  public:
    static constexpr int of_one_subject = 200;
    /// The processes have this many, and all other kinds together as many again.
    static constexpr int of_one_group = 5000;

    /// What to store for this change: itself, a note that further ones are left out, or nothing.
    std::optional<cluster::Change> admit(const cluster::Change& change, WallTime now) {
        const auto today = floor<std::chrono::days>(now);
        if (today != day_) *this = {};
        day_ = today;
        auto& of_group = change.kind == cluster::Change::Kind::process ? of_processes_ : of_others_;
        if (of_group > of_one_group) return {};
        auto& of_subject = by_subject_[{change.kind, change.subject}];
        if (of_subject > of_one_subject) return {};
        const bool is_group_full = ++of_group > of_one_group;
        if (++of_subject <= of_one_subject && !is_group_full) return change;
        return cluster::Change{.at = change.at,
                               .kind = change.kind,
                               .action = cluster::Change::Action::too_many,
                               .tier = change.tier,
                               .subject = is_group_full ? "" : change.subject};
    }

  private:
    std::chrono::sys_days day_;
    int of_processes_ = 0;
    int of_others_ = 0;
    std::map<std::pair<cluster::Change::Kind, std::string>, int> by_subject_;
};

}  // namespace druidwatch::history
