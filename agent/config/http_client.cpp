#include "config/http_client.hpp"

#include <system_error>

#include "config/read_file.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

std::expected<Client, std::vector<ConfigError>> load_http_client(const std::string& path) {
    const auto text = read_file(path, max_text_bytes);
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

namespace {

void find_unused_keys(const Value& value, bool is_for_druid, Problems& found) {
    const auto* redirects = value.find("follow_redirects");
    if (is_for_druid && redirects && boolean().read(*redirects, found) == true)
        found.add(redirects->place, "the agent never follows a redirect of Druid",
                  "remove `follow_redirects`");
    for (const auto& [key, place, inner] : value.entries) {
        if ((key == "no_proxy" || key == "proxy_password_file") && !value.find("proxy_url"))
            found.add(place, "`" + key + "` has no effect without `proxy_url`",
                      "add `proxy_url`, or remove this key");
        find_unused_keys(inner, is_for_druid || key == "druid", found);
    }
    for (const auto& item : value.items) find_unused_keys(item, is_for_druid, found);
}

}  // namespace

std::vector<ConfigError> unused_http_keys(const std::string& file, const Value& document) {
    Problems found(file);
    find_unused_keys(document, false, found);
    return found.sorted();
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
