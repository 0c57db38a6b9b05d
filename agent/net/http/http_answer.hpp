#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "net/http/http.hpp"

namespace druidwatch::net {

/// Reads the header `Date`: "Mon, 04 Jan 2027 10:00:00 GMT"
std::optional<WallTime> parse_http_date(std::string_view text);

/// Reads the answer to one HTTP/1.1 request, from its bytes as they come. The failures are closed,
/// protocol and too_large.
class HttpAnswerReader {
  public:
    /// `without_body`: the request was HEAD. `max_body`: bytes.
    HttpAnswerReader(bool without_body, std::size_t max_body);
    ~HttpAnswerReader();
    HttpAnswerReader(HttpAnswerReader&&) noexcept;
    HttpAnswerReader& operator=(HttpAnswerReader&&) noexcept;

    /// Takes the next bytes. Returns the answer when it is complete, or why it can't be read.
    std::optional<Result<HttpResponse>> take(std::string_view bytes);

    /// Call it if the server has closed the connection before the answer was complete. Some servers
    /// end a body in this way.
    Result<HttpResponse> take_end();

    /// Whether the server keeps the connection open after this answer.
    bool keeps_connection() const;

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace druidwatch::net
