#include "cluster/named_queries/query_round.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    using enum config::NamedQuery::Expect;
    for (const auto expect : {no_error, rows, truth}) {
        // No part of an answer with rows may be quoted.
        const auto answer = cluster::parse_named_query(expect, 200, bytes);
        require(answer.error.size() < 80 && answer.host.empty());
        require_one_line(cluster::parse_named_query(expect, 500, bytes).error);
    }
}

}  // namespace druidwatch::fuzz
