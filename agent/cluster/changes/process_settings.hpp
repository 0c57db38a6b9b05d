#pragma once

#include "cluster/changes/settings.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/properties.hpp"

namespace druidwatch::cluster {

/// What one process of Druid says about itself: its version, or its properties.
struct ProcessSettings {
    SettingList settings;

    bool operator==(const ProcessSettings&) const = default;
};
BOOST_DESCRIBE_STRUCT(ProcessSettings, (), (settings))
std::string describe(const ProcessSettings& process);

/// Reads `/status`. The only setting is "version".
Result<ProcessSettings> parse_process_version(int status, std::string_view body);

/// Reads `/status/properties`. Keeps those of Druid, and the JVM's version, time zone and encoding.
/// Leaves out those that must differ between peers, such as `druid.host`.
Result<ProcessSettings> parse_process_properties(int status, std::string_view body);

namespace checks {

/// A process reads its settings only at its start, so `HttpProbe` also asks after each restart.
constexpr CheckInfo about_process(Tier tier, std::string_view id, CheckRequest request) {
    return {.tier = tier,
            .id = id,
            .title = id,
            .interval = &config::Poll::process_settings,
            .failure = hides_no_page,
            .request = request,
            .schedule = Schedule::by_probe,
            .is_optional = true,
            .is_alike_on_all_nodes = true,
            .is_about_changes = true};
}

template <class Node>
inline constexpr Check<Node, ProcessSettings> process_version{
    about_process(Node::kind.tier, "status", version_request), stored_in<&Node::own_version>,
    parse_process_version};

template <class Node>
inline constexpr Check<Node, ProcessSettings> process_properties{
    about_process(Node::kind.tier, "settings", properties_request),
    stored_in<&Node::own_properties>, parse_process_properties};

}  // namespace checks

}  // namespace druidwatch::cluster
