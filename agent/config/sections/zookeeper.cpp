#include <fmt/format.h>

#include "config/admin_of_members.hpp"
#include "config/ensemble.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

bool is_znode_path(std::string_view text) {
    return text == "/" || (text.starts_with('/') && !text.ends_with('/') && !text.contains("//"));
}

Codec<std::string> znode_path() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        if (text.size() > 1 && text.ends_with('/')) text.remove_suffix(1);
        if (is_znode_path(text)) return std::string(text);
        return std::unexpected(Complaint{fmt::format("`{}` is not a ZooKeeper path", text),
                                         "write it as Druid has it, such as /druid"});
    };
    return scalar_codec<std::string>("a ZooKeeper path, such as /druid", parse,
                                     [](const std::string& path) { return path; });
}

constexpr std::string_view as_druid_has_it = "zk1:2181,zk2:2181/druid";

Codec<Endpoint> member() {
    auto parse = [](std::string_view text) {
        auto member = parse_host_port(text);
        // The text of druid.zk.service.host does not belong inside the brackets of a list.
        if (!member && text.find_first_of(",/") != std::string_view::npos) {
            member.error().remedy =
                fmt::format("write druid.zk.service.host without brackets: {}", as_druid_has_it);
        }
        return member;
    };
    return scalar_codec<Endpoint>("host:port", parse,
                                  [](const Endpoint& endpoint) { return to_string(endpoint); });
}

/// Reads a list of members, or the text of druid.zk.service.host. `check_zookeeper` reads the path
/// at the end of that text.
Codec<std::vector<Endpoint>> ensemble() {
    const auto as_list =
        at_least_one(list_of(member(), [](const Endpoint& member) { return to_string(member); }));
    auto codec = as_list;
    codec.expected = "a list with host:port of each member, or the text of druid.zk.service.host";
    codec.read = [as_list](const Value& value,
                           Problems& problems) -> std::optional<std::vector<Endpoint>> {
        if (value.kind != Value::Kind::scalar) return as_list.read(value, problems);
        if (!expect_no_variable(value, problems)) return {};
        const auto druids = parse_ensemble(value.text);
        if (!druids) {
            problems.add(value.place, druids.error().message, druids.error().remedy);
            return {};
        }
        if (!druids->chroot.empty() && !is_znode_path(druids->chroot)) {
            problems.add(value.place, fmt::format("`{}` is not a ZooKeeper path", druids->chroot),
                         fmt::format("write {}", as_druid_has_it));
            return {};
        }
        auto written = as_list.write(druids->members);
        for (auto& item : written.items) item.place = value.place;
        return as_list.read(written, problems);
    };
    return codec;
}

/// Puts the chroot in front of the base path. The chroot is the path at the end of
/// druid.zk.service.host. Druid looks for its base path below it.
std::string below_chroot(const Value& map, const std::string& base_path, Problems& problems) {
    const auto& ensemble = *map.find("ensemble");
    if (ensemble.kind != Value::Kind::scalar) return base_path;
    const auto chroot = parse_ensemble(ensemble.text)->chroot;
    if (!chroot.empty() && base_path.starts_with(chroot + "/")) {
        problems.add(
            map.find("base_path")->place, fmt::format("`ensemble` has the path {}, too", chroot),
            fmt::format("write it only there: base_path: {}", base_path.substr(chroot.size())));
    }
    return base_path == "/" && !chroot.empty() ? chroot : chroot + base_path;
}

/// Keeps each member once, under the first of its names: localhost:2181 and 127.0.0.1:2181 are one.
std::vector<Endpoint> once_each(const std::vector<Endpoint>& members) {
    std::vector<Endpoint> once;
    for (const auto& member : members) {
        const bool known = std::ranges::any_of(once, [&](const Endpoint& other) {
            return is_same_address(to_string(member), to_string(other));
        });
        if (!known) once.push_back(member);
    }
    return once;
}

void check_zookeeper(ZooKeeper& zookeeper, const Value& map, Problems& problems) {
    if (zookeeper.discovery == Discovery::kubernetes)
        return refuse_beside_pods({"ensemble", "admin"}, map, problems);
    if (zookeeper.ensemble.empty())
        return problems.add(map.place, "`ensemble` is missing",
                            "list the members there, or write `discovery: kubernetes`");
    zookeeper.ensemble = once_each(zookeeper.ensemble);
    zookeeper.base_path = below_chroot(map, zookeeper.base_path, problems);
    for (const auto index : admin_of_members(zookeeper).left) {
        const auto& admin = zookeeper.admin[index];
        // `urls` keeps each server once, so an index does not lead to its place in the file.
        const auto written =
            std::ranges::find(map.find("admin")->items, normalized_url(admin),
                              [](const Value& item) { return normalized_url(item.text); });
        problems.add(written->place, fmt::format("`{}` is not on the host of a member", admin),
                     "write the host as in `ensemble`, and one AdminServer for each member");
    }
}

}  // namespace

Codec<ZooKeeper> zookeeper_section() {
    auto codec = map_of(Section<ZooKeeper>{
        "a map with ensemble",
        {key("ensemble", &ZooKeeper::ensemble, ensemble(),
             "Every member, with its client port. Required, unless the members are discovered."),
         key("discovery", &ZooKeeper::discovery,
             one_of<Discovery>(
                 {{"static", Discovery::fixed}, {"kubernetes", Discovery::kubernetes}}),
             "With `kubernetes`, each pod of ZooKeeper is a member."),
         selector_key<ZooKeeper>(), namespace_key<ZooKeeper>(),
         key("base_path", &ZooKeeper::base_path, znode_path(),
             "The value of Druid's druid.zk.paths.base. If druid.zk.service.host ends with a path "
             "(a chroot), write that path first: /chroot/druid. Do not write it if `ensemble` is "
             "the text of druid.zk.service.host."),
         key("tls", &ZooKeeper::tls, tls_section(), "Needed if the client ports use TLS."),
         key("admin", &ZooKeeper::admin, urls(),
             "The AdminServer URLs of members that do not allow the four-letter words."),
         key("find_admin", &ZooKeeper::find_admin, boolean(),
             "Whether the agent asks the AdminServer at its default port 8080 if a member does not "
             "allow the four-letter words. It does so only without `admin`."),
         key("oracle", &ZooKeeper::oracle, boolean(),
             "`true` if the ensemble has two voters and an oracle (oraclePath). Then either voter "
             "may fail."),
         key("max_outstanding_requests", &ZooKeeper::max_outstanding_requests, count(1, 1'000'000),
             "A member has a backlog if more requests than this wait in it."),
         key("max_latency", &ZooKeeper::max_latency, duration(1ms, 1h),
             "A member also has a backlog if its mean request latency between two polls is higher "
             "than this twice in a row."),
         key("digest", &ZooKeeper::digest, credentials_section("user"),
             "The user that may read Druid's znodes. Needed if ACLs protect them.")},
        check_zookeeper});
    // No key is required, but an empty map is not enough.
    codec.read = [any = codec](const Value& value, Problems& problems) {
        return expect_kind(Value::Kind::map, value, any.expected, problems)
                   ? any.read(value, problems)
                   : std::nullopt;
    };
    return codec;
}

}  // namespace druidwatch::config
