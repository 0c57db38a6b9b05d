#pragma once

#include "exporters/routes.hpp"

namespace druidwatch::exporters {

Response availability(const Request& request, const Context& context, std::string_view);
Response all_incidents(const Request& request, const Context& context, std::string_view);
Response one_incident(const Request& request, const Context& context, std::string_view id);

}  // namespace druidwatch::exporters
