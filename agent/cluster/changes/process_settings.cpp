#include "cluster/changes/process_settings.hpp"

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {
namespace {

bool is_compared(std::string_view key) {
    constexpr std::array<std::string_view, 3> of_jvm{"java.version", "user.timezone",
                                                     "file.encoding"};
    constexpr std::array<std::string_view, 9> of_one_process{"druid.host",
                                                             "druid.port",
                                                             "druid.plaintextPort",
                                                             "druid.tlsPort",
                                                             "druid.advertisedPlaintextPort",
                                                             "druid.labels",
                                                             "druid.worker.ip",
                                                             "druid.processing.tmpDir",
                                                             "druid.request.logging.dir"};
    if (!key.starts_with("druid.")) return std::ranges::count(of_jvm, key) > 0;
    return std::ranges::count(of_one_process, key) == 0;
}

}  // namespace

std::string describe(const ProcessSettings& process) {
    const auto& all = process.settings;
    return all.size() == 1 ? fmt::format("{} {}", all[0].key, all[0].shown)
                           : fmt::format("{} settings", all.size());
}

Result<ProcessSettings> parse_process_version(int status, std::string_view body) {
    auto version = parse_version(status, body);
    if (!version) return std::unexpected(version.error());
    return ProcessSettings{{{"version", *std::move(version)}}};
}

Result<ProcessSettings> parse_process_properties(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::config_read));
    const auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    std::vector<Setting> settings;
    for (const auto& property : document.get_object()) {
        if (!is_compared(property.key()) || !property.value().is_string()) continue;
        settings.push_back(setting_of(property.key(), property.value().get_string()));
    }
    return ProcessSettings{ordered(std::move(settings))};
}

}  // namespace druidwatch::cluster
