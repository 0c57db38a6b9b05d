#pragma once

#include <string>
#include <string_view>

#include "base/endpoint.hpp"
#include "net/http/http.hpp"

namespace druidwatch::net {

/// Writes a request as HTTP/1.1.
std::string write_request(const HttpRequest& request, const Endpoint& host);

std::string to_base64(const std::string& text);

/// Returns the URL to which a redirect leads: the header `Location`, which may have only a path.
std::string redirect_of(std::string_view url, std::string location);

/// Removes the secrets of the request from its response. Some servers quote a login that they
/// refuse.
void remove_secrets(HttpResponse& response, const HttpRequest& request);

/// Changes the request so that it follows the redirect in `response`. Returns false if it must not.
/// Another server gets no login, no header and no client certificate.
bool follow_redirect(HttpRequest& request, const HttpResponse& response);

}  // namespace druidwatch::net
