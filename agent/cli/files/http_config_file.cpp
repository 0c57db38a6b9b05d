#include "cli/files/http_config_file.hpp"

#include <filesystem>

#include "cli/terminal.hpp"
#include "config/http_client.hpp"
#include "config/named_file.hpp"
#include "config/read_file.hpp"
#include "config/secret.hpp"

namespace druidwatch::cli {

std::expected<HttpConfigFile, std::string> read_http_config_file(const std::string& path) {
    if (path.empty()) return HttpConfigFile{.client = {.follow_redirects = false}};
    const std::string absolute = std::filesystem::absolute(path);
    auto client = config::load_http_client(absolute);
    if (!client) return std::unexpected(to_string(client.error().front()));
    HttpConfigFile read{.client = *std::move(client)};
    // Reads the file again, for the places of its keys.
    const auto document =
        config::parse_yaml(config::read_file(absolute, config::max_text_bytes).value_or(""))
            .value_or(config::Value{});
    for (const auto& unused : config::unused_http_keys(absolute, document))
        print_message(to_string(unused));
    for (const auto& file : watch::secret_files(read.client)) {
        auto secret = config::read_secret(file);
        if (!secret) {
            return std::unexpected(
                to_string(config::error_of_named_file(absolute, document, file, secret.error())));
        }
        read.secrets.emplace(file, std::move(secret->value));
    }
    return read;
}

}  // namespace druidwatch::cli
