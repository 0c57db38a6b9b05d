#pragma once

#include <map>
#include <string>
#include <vector>

#include <boost/describe.hpp>
#include <boost/json/value.hpp>

#include "base/shared_list.hpp"

namespace druidwatch::cluster {

/// One key of a spec or a configuration, with as much of its value as the agent may keep. Specs
/// have secrets, and lookups have users' rows.
struct Setting {
    std::string key;      ///< "ioConfig.taskCount"
    std::string shown{};  ///< a number, a duration or a truth value; empty for any other value
    std::uint32_t fingerprint = 0;  ///< of the whole value, if `shown` is not all of it

    bool operator==(const Setting&) const = default;
};
BOOST_DESCRIBE_STRUCT(Setting, (), (key, shown, fingerprint))
std::size_t hash_value(const Setting& setting);

using SettingList = SharedList<Setting>;  ///< ordered by key
SettingList ordered(std::vector<Setting> settings);

/// Equal texts have equal fingerprints, but only within one run of the agent. The key of the hash
/// is never stored, so nobody can try passwords against a recording.
std::uint32_t fingerprint_of(std::string_view text);

Setting setting_of(std::string key, std::string_view value);

/// Adds one setting for each field of `value`, at any depth. A list counts as one value, and null
/// as none. `path` is the key of `value` itself, and may be empty.
void add_settings(const boost::json::value& value, const std::string& path,
                  std::vector<Setting>& settings);

/// "ioConfig.taskCount 4 → 1" for each key that differs, or only the key. Those with values come
/// first.
std::vector<std::string> changes_between(const SettingList& before, const SettingList& after);
/// The same as "druid.server.http.numThreads 2 (peers: 60)".
std::vector<std::string> differences_from_peers(const SettingList& own, const SettingList& usual);

/// Finds the settings that are usual among the peers of a process. Peers are of one kind, and have
/// the same `druid.service` and `druid.server.tier`: a cold tier differs on purpose.
class PeerGroups {
  public:
    /// `kind` tells Brokers from Historicals. `properties` are those of the process.
    static std::string group_of(std::string_view kind, const SettingList& properties);

    /// Leaves out an empty list, because it is not known.
    void add(const std::string& group, const SettingList& settings);
    /// What most of the other processes of the group have; `own` if there is no other one. `own`
    /// must have been added.
    const SettingList& usual_beside(const std::string& group, const SettingList& own) const;

  private:
    struct Variant {
        SettingList settings;
        int processes = 0;
    };

    std::map<std::string, std::vector<Variant>> groups_;
};

}  // namespace druidwatch::cluster
