#pragma once

#include <string>

#include "analysis/gap.hpp"
#include "cluster/all_checks.hpp"

// The texts that say how to close a gap: the key to add, the GRANT or the permission. Equal texts
// become one entry of the list of gaps, so a text names no single node.
namespace druidwatch::watch {

/// `file` is the configuration of the cluster in `view`.
std::string remedy_text(analysis::Remedy remedy, const cluster::ClusterView& view,
                        const config::Cluster& file);

/// Whether the cause of such a failure is a setting or a right, and not a fault of the server.
bool is_matter_of_settings(Reason reason);

/// What to change if this check fails although the server works.
std::string remedy_text(const cluster::CheckId& asked, const Failure& failure,
                        const config::Cluster& file);

/// The same for a request to Druid. `place` has the login and the keys of TLS, such as "the section
/// `druid`".
std::string remedy_at_druid(const Failure& failure, std::string_view place);

/// How to give the agent a user in the metadata store.
std::string remedy_for_login(const config::MetadataStore& store);

}  // namespace druidwatch::watch
