#pragma once

#include <map>
#include <string>

#include "base/result.hpp"
#include "cluster/metadata/database_state.hpp"
#include "net/rows.hpp"
#include "probes/mysql/dialect.hpp"

namespace druidwatch::probes::mysql {

/// What a node answered in one round, by statement.
struct NodeAnswers {
    std::map<Part, net::Rows> rows;
    /// Why a statement has no answer, as a text for people. Statements that were not asked because
    /// they are useless on this server are not listed.
    std::map<Part, std::string> missing;

    /// nullptr if the statement has no answer.
    const net::Rows* rows_of(Part part) const {
        const auto found = rows.find(part);
        return found == rows.end() ? nullptr : &found->second;
    }
};

/// Makes the state of a MySQL or MariaDB node. It is a failure if the identity is missing, or a
/// value that every server has. What we were not allowed to see is named in `hidden`. It never
/// means "replicates from nobody".
Result<cluster::DatabaseState> parse_node_state(const NodeAnswers& reported);

}  // namespace druidwatch::probes::mysql
