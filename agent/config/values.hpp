#pragma once

#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "base/endpoint.hpp"
#include "base/time.hpp"

namespace druidwatch::config {

/// Why a text is not a valid value, and what to write instead.
struct Complaint {
    std::string message;  ///< "`5 min` is not a duration"
    std::string remedy;   ///< "write a number and a unit, such as 250ms, 2s, 5m, 1h or 90d"

    bool operator==(const Complaint&) const = default;
};

template <class T>
using Parsed = std::expected<T, Complaint>;

/// Reads a duration as Prometheus writes it: 250ms, 2s, 5m, 1h30m, 90d, 2w, and 0. The longest is a
/// hundred years.
Parsed<milliseconds> parse_duration(std::string_view text);

/// Writes the shortest text that `parse_duration` reads as `duration`, which must not be negative.
std::string print_duration(milliseconds duration);

/// Reads a number of bytes with a binary unit: 512B, 64MiB, 10GiB, 1TiB.
Parsed<std::int64_t> parse_size(std::string_view text);

/// Writes the shortest text that `parse_size` reads as `bytes`, which must not be negative.
std::string print_size(std::int64_t bytes);

/// Reads a base URL: http or https, a host, and perhaps a port and a path. Removes a slash at the
/// end, a fragment, and the known pages of Druid's console and of Alertmanager's API. A user, a
/// password or a query is an error.
///
///     http://m1:8081/unified-console.html#services   becomes   http://m1:8081
Parsed<std::string> parse_url(std::string_view text);

/// Removes the page at the end of a URL, such as /metrics, if it is one of the `known` pages.
std::string without_page(std::string url, std::span<const std::string_view> known);

/// Reads the URL of an agent. Removes its page /metrics, too.
Parsed<std::string> parse_agent_url(std::string_view text);

/// Writes the scheme of a URL in lower case, because all other code compares it so: "HTTP://Host"
/// becomes "http://Host".
std::string with_lower_case_scheme(std::string_view url);

/// Decodes a percent-encoded text: "my%20druid" becomes "my druid". Any other text stays as it is.
std::string percent_decoded(std::string_view text);

/// Whether the text has a variable that another program should have replaced: $NAME, ${NAME} or
/// $(NAME) of a shell, Docker or Kubernetes, or {{ name }} of Ansible or Helm. The name OPS$DRUID
/// has none.
bool has_variable(std::string_view text);

Parsed<Endpoint> parse_host_port(std::string_view text);

/// Reads a name that can be part of a label, a URL and a file name.
Parsed<std::string> parse_cluster_name(std::string_view text);

/// Reads a date and time in RFC 3339, which has a zone: 2026-11-24T22:00:00Z, or +01:00 in place of
/// Z.
Parsed<WallTime> parse_wall_time(std::string_view text);

/// An availability in percent, such as 99.9 or 99.9%.
Parsed<double> parse_objective(std::string_view text);

/// Writes the time in UTC, with milliseconds only if they are not 0.
std::string print_wall_time(WallTime at);

}  // namespace druidwatch::config
