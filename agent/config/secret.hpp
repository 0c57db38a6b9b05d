#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "config/values.hpp"

namespace druidwatch::config {

struct Secret {
    std::string value;
    std::optional<Complaint> warning;  ///< if others than the owner and the group may use the file
};

/// Reads the secret in the file at `path`. If `path` is `env:NAME`, reads the environment variable
/// NAME. Removes what editors and Kubernetes add: white space at both ends, as Prometheus does, and
/// a byte-order mark. The complaint never holds a part of a secret. If there is no file at `path`,
/// the complaint does not repeat the path: it can be the secret itself, written where the path of
/// its file belongs.
Parsed<Secret> read_secret(const std::string& path);

/// Checks the URL of the heartbeat or of a webhook. Removes quotes around it, and keeps all that
/// follows the host. The complaint does not repeat the URL.
///
///     https://hc-ping.com/6a1c0c5e-8a1b-4c7e-9a53-1f1c9f4f0b11
Parsed<std::string> parse_secret_url(std::string_view text);

}  // namespace druidwatch::config
