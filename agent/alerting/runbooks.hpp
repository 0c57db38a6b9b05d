#pragma once

#include "alerting/alert.hpp"
#include "base/embedded.hpp"

namespace druidwatch::alerting {

/// Finds a runbook by its name, "role/NoLeader", or by the labels of its alert,
/// "overlord/NoLeader". nullptr if there is none.
const EmbeddedFile* find_runbook(std::string_view name);

/// The names for `find_runbook` that a person may mean by "DruidHaNodeDown", "NodeDown" or
/// "broker/NodeDown.md".
std::vector<std::string> runbooks_called(std::string_view name);

/// The query with which an agent fills in a runbook: "?cluster=production&tier=overlord". Empty
/// without a cluster.
std::string runbook_query(std::string_view cluster);
std::string runbook_query(const AlertKey& alert);

/// The values of one mark in the runbook's last line. CONTRIBUTING.md lists the marks.
std::vector<std::string> marks_of(std::string_view runbook, std::string_view mark);
/// The runbook as a person reads it.
std::string_view without_marks(std::string_view runbook);

/// The whole step that repairs the alert's case or its nodes, with its number. It is empty if the
/// alert has no diagnosis, or if no step is marked for it. A gap in the evidence does not change
/// the step, so that chats get no new first step for each timeout.
std::string_view repair_step(std::string_view runbook, const Alert& alert);

/// What to do first, in one sentence; empty if the alert has no runbook. The sentence comes from
/// the runbook, so a notification and its runbook can't disagree. It is the repair if the alert has
/// the diagnosis, and else step 1.
std::string_view first_step(const Alert& alert);

}  // namespace druidwatch::alerting
