#pragma once

#include <string>
#include <vector>

#include "cluster/changes/settings.hpp"
#include "cluster/druid/balancer.hpp"
#include "cluster/observation.hpp"

namespace druidwatch::cli::auditing {

/// A Druid process of any kind, and where to ask it.
struct KnownProcess {
    std::string node;                ///< its label: host:port
    std::string url;                 ///< without a slash at the end
    std::vector<std::string> also;   ///< further host:port that it announces
    std::vector<std::string> kinds;  ///< COORDINATOR, OVERLORD, BROKER, HISTORICAL, ...
    bool announced = false;          ///< it is announced now, in the watched ZooKeeper

    bool is_master() const;
};

/// What a process answered to the audit: its `/status` and `/status/properties`.
struct ProcessAnswers {
    KnownProcess process;
    cluster::Observation<std::string> version;
    cluster::Observation<cluster::DruidProperties> properties;
    cluster::SettingList settings{};  ///< of the same answer; empty if it has failed
};

/// The answers to requests through one balancer, each on a new connection.
struct BalancerAnswers {
    std::string node;
    std::vector<cluster::Observation<cluster::AnsweredBy>> answers;
};

/// The answers to what the audit asks in addition to a round of the agent, for one cluster.
struct AuditAnswers {
    std::vector<ProcessAnswers> processes;
    std::vector<BalancerAnswers> balancers;
};

}  // namespace druidwatch::cli::auditing
