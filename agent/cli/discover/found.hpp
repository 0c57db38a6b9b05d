#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "cli/discover/given.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"
#include "config/config.hpp"

namespace druidwatch::cli::discovering {

/// Something that could not be found out, and what a person can do about it.
struct Obstacle {
    std::string what;
    std::string remedy;
    bool is_failed_request = false;

    std::string text() const { return what + "; " + remedy; }

    bool operator==(const Obstacle&) const = default;
};

/// A Druid process, and the properties that it reported.
struct ProcessProperties {
    std::string node;  ///< host:port, or the path of a file
    cluster::DruidProperties properties;
};

/// Everything that was found, whatever the search began with.
struct Found {
    std::string begun_with;                           ///< the address as the user gave it
    std::vector<Endpoint> asked_members;              ///< ZooKeeper members that answered
    std::optional<cluster::Membership> membership{};  ///< the ensemble, as one of them reported it
    std::string base_path{};  ///< the base path of Druid; empty if it was not found
    /// Base paths of other clusters in the same ZooKeeper.
    std::vector<std::string> other_base_paths{};
    /// The process whose properties are used; a master if one answered.
    std::optional<ProcessProperties> properties_from{};
    std::vector<cluster::Announcement> processes{};
    std::vector<Obstacle> obstacles{};
    bool reaches_zookeeper = false;  ///< a member has replied in any way, or its host has refused
    config::Client client{};         ///< how Druid was asked
    /// The process with which the search began, and its roles as Druid announces them.
    std::string first_url{};
    std::vector<std::string> first_roles{};
    Given given{};

    bool began_with(std::string_view role) const {
        return std::ranges::count(first_roles, role) > 0;
    }
    bool may_use_zookeeper() const {
        return !properties_from || properties_from->properties.discovery == "curator";
    }
    bool is_empty() const {
        return asked_members.empty() && !properties_from && processes.empty() &&
               first_roles.empty();
    }
};

}  // namespace druidwatch::cli::discovering
