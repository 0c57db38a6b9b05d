#pragma once

#include <expected>
#include <optional>
#include <string>

#include "config/config.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::cli::discovering {

/// The parts of a configuration that come from flags, because no server can tell them. Each file is
/// an absolute path or `env:NAME`.
struct Given {
    std::optional<config::Webhook> webhook{};
    std::string database_user{};  ///< empty: the suggested one
    std::string database_password_file{};

    bool has_database_login() const {
        return !database_user.empty() || !database_password_file.empty();
    }
    bool is_empty() const { return !webhook && !has_database_login(); }
};

/// Reads the webhook's URL and the database's password. The error names the flag, and no secret.
std::expected<watch::Secrets, std::string> read_given_secrets(const Given& given);

}  // namespace druidwatch::cli::discovering
