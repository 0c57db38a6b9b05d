#pragma once

#include "exporters/routes.hpp"

/// The functions that answer the routes. `name` is the part of the path that stands for {name},
/// still percent-encoded.
namespace druidwatch::exporters {

using Header = std::pair<std::string, std::string>;

Response page(const Request& request, const Context& context, std::string_view name);
Response page_style(const Request& request, const Context& context, std::string_view name);
Response page_script(const Request& request, const Context& context, std::string_view name);
Response runbook_style(const Request& request, const Context& context, std::string_view name);
Response healthy(const Request& request, const Context& context, std::string_view name);
Response ready(const Request& request, const Context& context, std::string_view name);
/// `path` is CLUSTER or CLUSTER/PART.
Response verdict_as_status(const Request& request, const Context& context, std::string_view path);
Response clusters(const Request& request, const Context& context, std::string_view name);
Response one_cluster(const Request& request, const Context& context, std::string_view name);
/// `path` is CLUSTER/nodes/NODE.
Response one_node(const Request& request, const Context& context, std::string_view path);
Response alerts(const Request& request, const Context& context, std::string_view name);
/// The clusters and the alerts of one moment.
Response whole_state(const Request& request, const Context& context, std::string_view name);
Response events(const Request& request, const Context& context, std::string_view name);
Response changes(const Request& request, const Context& context, std::string_view name);

/// /runbooks/: all alerts by tier, and what the placeholders in the commands mean.
Response runbook_index(const Request& request, const Context& context, std::string_view name);

/// /runbooks/{tier}/{Name}: a page for a browser. With `Accept: text/plain`, or with ".md" after
/// the name, the original text. `path` is "coordinator/NoLeader" or "role/NoLeader".
Response runbook(const Request& request, const Context& context, std::string_view path);

/// /api/v1/history
Response history_of(const Request& request, const Context& context, std::string_view name);

/// /api/v1/recording: what the agent received from `from` to `to`, for `druidwatch replay`.
Response recording(const Request& request, const Context& context, std::string_view name);

/// GET /config: the configuration in use, without secrets.
Response configuration(const Request& request, const Context& context, std::string_view name);

/// POST /-/reload: 200 if the configuration was read again and is now in use; 500 with its errors.
Response reload(const Request& request, const Context& context, std::string_view name);

/// /api/v1/openapi.json: what the JSON API answers, as OpenAPI 3.1.
Response api_description(const Request& request, const Context& context, std::string_view name);

/// Sends the client to another path. `location` is relative to the path of the request, because a
/// proxy may have removed the beginning of that path.
Response moved_to(std::string location);

}  // namespace druidwatch::exporters
