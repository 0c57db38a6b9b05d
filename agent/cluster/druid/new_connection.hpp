#pragma once

#include "cluster/druid/answers.hpp"

namespace druidwatch::cluster::checks {

/// The other checks keep their connections. So they work on while a process accepts no new one, for
/// example because it has no free file descriptor. Any status is an answer.
template <class Node>
inline constexpr Check<Node, bool> new_connection{
    {.tier = Node::kind.tier,
     .id = "new_connection",
     .title = "new connection",
     .interval = &config::Poll::new_connection,
     .failure = judged_by_rules,
     .request = liveness_request(health_path),
     .kind = RequestKind::common,
     .schedule = Schedule::by_probe,
     .is_optional = true,
     .answers_kept = 3},
    stored_in<&Node::new_connection>,
    [](int, std::string_view) -> Result<bool> { return true; }};

}  // namespace druidwatch::cluster::checks
