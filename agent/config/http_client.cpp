#include "config/http_client.hpp"

#include <system_error>

#include "config/read_file.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

std::expected<Client, std::vector<ConfigError>> load_http_client(const std::string& path) {
    const auto text = read_file(path, max_text_bytes + 1);
    if (!text) {
        return std::unexpected(std::vector<ConfigError>{
            {path, 0, 0, "can't be read: " + std::generic_category().message(text.error()),
             "give a file that has basic_auth, authorization or tls_config"}});
    }
    Problems problems(path);
    const auto document = parse_yaml(*text, problems);
    if (!document) return std::unexpected(problems.sorted());
    auto read = map_of(client_keys()).read(*document, problems);
    if (problems.count() > 0) return std::unexpected(problems.sorted());
    return *std::move(read);
}

std::string client_as_yaml(const Client& client, const Client& defaults) {
    const auto codec = map_of(client_keys());
    const auto usual = codec.write(defaults);
    auto written = codec.write(client);
    std::erase_if(written.entries, [&](const Entry& entry) {
        const auto* other = usual.find(entry.key);
        return other && to_yaml(*other) == to_yaml(entry.value);
    });
    return written.entries.empty() ? "" : to_yaml(written);
}

}  // namespace druidwatch::config
