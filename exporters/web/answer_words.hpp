#pragma once

#include <string>

#include "cluster/cluster_view.hpp"

/// Put an answer into words, as one line for a person.
namespace druidwatch::exporters {

/// "yes" or "no", for questions such as whether a master leads or a Broker is ready.
std::string words_of(bool answer);
std::string words_of(const cluster::NewSession& session);
std::string words_of(const cluster::ServerState& state);
std::string words_of(const cluster::Membership& membership);
std::string words_of(const cluster::Latch& latch);
std::string words_of(const cluster::Announcements& announcements);
std::string words_of(const cluster::DatabaseState& state);
std::string words_of(const cluster::NamedLeader& leader);
std::string words_of(const cluster::LeaderRequest& request);
std::string words_of(const cluster::DruidProperties& properties);
std::string words_of(const cluster::Duties& duties);
std::string words_of(const cluster::ServersSeen& servers);
std::string words_of(const cluster::BrokerSettings& settings);
std::string words_of(const cluster::AnsweredBy& answerer);
std::string words_of(cluster::QueryResult result);
std::string words_of(const cluster::RouterBrokers& known);

}  // namespace druidwatch::exporters
