#include "stopping/details.hpp"

#include <algorithm>

#include <boost/json/value_to.hpp>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/master_answers.hpp"

namespace druidwatch::stopping {

namespace {

/// Boost.JSON throws if a field is missing or has another type. Here one such entry spoils the
/// whole list: the entry may be about a node that stops, so no yes is possible without it.
template <class Read>
auto read_strictly(int status, std::string_view body, Read read)
    -> Result<decltype(read(boost::json::value()))> {
    if (status != 200) return std::unexpected(failure_of_status(status, body));
    try {
        return read(parse_json(body));
    } catch (const std::exception&) {
        return std::unexpected(unreadable(body));
    }
}

std::size_t hash_of(std::string_view id) { return std::hash<std::string_view>()(id); }

/// It stands before the first time, and may have `_` itself.
std::string_view data_source_of(std::string_view id) {
    auto end_of_time = id.find("Z_", 4);
    while (end_of_time != id.npos && id[end_of_time - 4] != '.')
        end_of_time = id.find("Z_", end_of_time + 1);
    return id.substr(0, id.rfind('_', end_of_time));
}

}  // namespace

Result<std::vector<Worker>> parse_workers(int status, std::string_view body) {
    return read_strictly(status, body, [](const boost::json::value& list) {
        std::vector<Worker> workers;
        for (const auto& one : list.as_array()) {
            const auto& worker = one.at("worker").as_object();
            const auto host = excerpt(worker.at("host").as_string(), 300);
            workers.push_back({host, druidwatch::text_of(worker, "scheme") + "://" + host,
                               value_to<std::vector<std::string>>(one.at("availabilityGroups")),
                               false, cluster::takes_tasks(one)});
        }
        return workers;
    });
}

Result<std::vector<SegmentServer>> parse_segment_servers(int status, std::string_view body) {
    return read_strictly(status, body, [](const boost::json::value& list) {
        std::vector<SegmentServer> servers;
        for (const auto& one : list.as_array()) {
            if (one.at("type") != "historical") continue;
            servers.push_back({.name = excerpt(one.at("host").as_string(), 300),
                               .tier = druidwatch::text_of(one.as_object(), "tier"),
                               .bytes = one.at("currSize").as_int64(),
                               .max_bytes = one.at("maxSize").as_int64(),
                               .priority = cluster::priority_of(one.as_object())});
        }
        return servers;
    });
}

Result<Drops> parse_drops(int status, std::string_view body) {
    return read_strictly(status, body, [](const boost::json::value& queues) {
        Drops drops;
        for (const auto& [server, queue] : queues.as_object()) {
            for (const auto& id : queue.at("segmentsToDrop").as_array())
                drops[server].insert(hash_of(id.as_string()));
        }
        return drops;
    });
}

void Segments::index(const std::vector<SegmentServer>& servers, const Drops& drops) {
    for (std::uint32_t i = 0; i < servers.size(); ++i) {
        if (!servers[i].copies) continue;
        const auto dropped = drops.find(servers[i].name);
        for (const auto& copy : *servers[i].copies) {
            if (dropped == drops.end() || !dropped->second.contains(copy.id))
                lasting.push_back({copy.id, copy.source, i});
        }
    }
    std::ranges::sort(lasting, {}, &Copy::id);
}

bool SegmentListParser::take(std::string_view bytes) {
    constexpr std::size_t longest_id = 4096;
    constexpr std::size_t most_ids = 10'000'000;
    for (const char c : bytes) {
        if (item_.empty() && c != '"') {
            if (c > ' ' && c != ',') brackets_ += c;
            continue;
        }
        item_ += c;
        if (std::exchange(is_escaped_, !is_escaped_ && c == '\\') || c != '"' || item_.size() == 1)
            continue;
        const auto id = parse_json(item_);
        if (!id.is_string()) return false;
        add(id.get_string());
        item_.clear();
    }
    return brackets_.size() <= 2 && item_.size() < longest_id && copies_.size() < most_ids;
}

void SegmentListParser::add(std::string_view id) {
    const auto source = data_source_of(id);
    auto known = indexes_.find(source);
    if (known == indexes_.end()) {
        known =
            indexes_.emplace(source, std::ranges::find(sources_, source) - sources_.begin()).first;
        if (known->second == sources_.size()) sources_.emplace_back(source);
    }
    copies_.push_back({hash_of(id), known->second, 0});
}

std::optional<std::vector<Copy>> SegmentListParser::finish(std::vector<std::string>& sources) && {
    if (brackets_ != "[]") return {};
    sources = std::move(sources_);
    copies_.shrink_to_fit();
    return std::move(copies_);
}

}  // namespace druidwatch::stopping
