#pragma once

#include "alerting/alert.hpp"
#include "base/embedded.hpp"

namespace druidwatch::alerting {

/// Finds a runbook by its name, "role/NoLeader", or by the labels of its alert,
/// "overlord/NoLeader". nullptr if there is none.
const EmbeddedFile* find_runbook(std::string_view name);

/// What to do first, in one sentence; empty if the alert has no runbook. The sentence comes from
/// the runbook, so a notification and its runbook can't disagree.
std::string_view first_step(const Alert& alert);

}  // namespace druidwatch::alerting
