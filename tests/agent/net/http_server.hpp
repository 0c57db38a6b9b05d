#pragma once

#include <string>

#include <fmt/format.h>

#include "net/http/http.hpp"
#include "on_loop.hpp"
#include "support/catch.hpp"

namespace druidwatch::net {

inline constexpr auto request_end = "\r\n\r\n";

inline std::string answer(const std::string& body, const std::string& headers = "",
                          const std::string& status = "200 OK") {
    return fmt::format("HTTP/1.1 {}\r\nContent-Length: {}\r\n{}\r\n{}", status, body.size(),
                       headers, body);
}

/// Answers every request of a connection with the same bytes.
inline ScriptedServer::Script always(std::string bytes) {
    return [bytes](ScriptedServer::Socket& socket, int) -> Task<void> {
        while (co_await hear(socket, request_end)) co_await say(socket, bytes);
    };
}

/// Runs its test twice: with the lean connection, and with libcurl.
class EachClient : public HttpClient {
  public:
    using HttpClient::HttpClient;

    Task<Result<HttpResponse>> send(HttpRequest request) {
        request.is_poll = is_poll;
        return HttpClient::send(std::move(request));
    }

    const bool is_poll = each_kind();

  private:
    static bool each_kind() { return GENERATE(true, false); }
};

inline Task<Result<HttpResponse>> get(EachClient& client, std::string url,
                                      milliseconds deadline = milliseconds(10s)) {
    return client.send({.url = std::move(url), .deadline = deadline});
}

}  // namespace druidwatch::net
