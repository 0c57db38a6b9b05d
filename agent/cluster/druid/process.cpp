#include "cluster/druid/process.hpp"

#include <algorithm>

#include "base/endpoint.hpp"

namespace druidwatch::cluster {

bool Process::has_announced_name(std::string_view name) const {
    return is_same_address(node, name) ||
           std::ranges::any_of(also, [&](const auto& one) { return is_same_address(one, name); });
}

bool Process::is_called(std::string_view name) const {
    return has_announced_name(name) || (!own_name.empty() && is_same_address(own_name, name));
}

bool Process::is_at(std::string_view at) const {
    const auto endpoint = endpoint_of_url(at);
    return endpoint && is_called(to_string(*endpoint));
}

}  // namespace druidwatch::cluster
