#pragma once

#include <string>
#include <string_view>

#include "base/endpoint.hpp"
#include "net/http/http.hpp"

namespace druidwatch::net {

/// Writes a request as HTTP/1.1. A proxy for http needs the whole URL, a server only its path.
std::string write_request(const HttpRequest& request, const Endpoint& host, bool for_proxy);

/// Writes the request for a connection through a proxy to `host`, as https needs it.
std::string write_connect_request(const Endpoint& host);

/// Returns the URL to which a redirect leads: the header `Location`, which may have only a path.
std::string redirect_of(std::string_view url, std::string location);

/// Removes the secrets of the request from its response. Some servers quote a login that they
/// refuse.
void remove_secrets(HttpResponse& response, const HttpRequest& request);

}  // namespace druidwatch::net
