#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace druidwatch::cli {

/// What the packaged service may see and do, as its unit says. A command that checks the service's
/// configuration must know that.
struct ServiceUnit {
    std::string user;                  ///< empty: root
    std::vector<std::string> groups;   ///< those that the user gets in addition to its own
    bool hides_home = false;           ///< ProtectHome: /home, /root and /run/user are empty
    bool hides_tmp = false;            ///< PrivateTmp: the service has a /tmp of its own
    std::vector<std::string> mounted;  ///< BindPaths: seen even in a hidden folder
    bool protects_system = false;      ///< ProtectSystem=strict: it writes only to `writable`
    std::vector<std::string> writable;
    std::map<std::string, std::string> variables;
    std::optional<std::size_t> descriptors{};  ///< the hard limit of LimitNOFILE, if it is a number
};

/// Reads the packaged unit with what an administrator has changed: the files that `systemctl edit
/// druidwatch` writes, and /etc/default/druidwatch. `etc` is the folder /etc.
ServiceUnit read_service_unit(const std::string& etc = "/etc");

/// Splits a text into words, as systemd does with `$ARGS` in its unit: a blank in quotes separates
/// nothing.
std::vector<std::string> split_as_systemd(std::string_view text);

}  // namespace druidwatch::cli
