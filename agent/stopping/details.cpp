#include "stopping/details.hpp"

#include <algorithm>

#include <boost/json/value_to.hpp>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/master_answers.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "config/values.hpp"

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

const boost::json::value* value_of_partition(const boost::json::value& task, std::string_view key,
                                             std::string_view partition) {
    const auto* values = object_at(task, key);
    return values ? values->if_contains(partition) : nullptr;
}

/// The answers of two replicas are a moment apart. So `task` is behind only if it lacks what
/// `other` has read in some seconds, by its mean rate. The offsets of Kinesis are no amounts, but
/// Druid tells the lag of each task as a time.
bool is_behind(const boost::json::value& task, const boost::json::value& other, WallTime now) {
    constexpr milliseconds tolerated = 5s;
    const auto* offsets = object_at(other, "currentOffsets");
    if (!offsets) return false;
    const auto started =
        config::parse_wall_time(string_at(other, "startTime")).value_or(WallTime());
    const auto share =
        tolerated / std::max<std::chrono::duration<double>>(now - started, 10 * tolerated);
    return std::ranges::any_of(*offsets, [&](const auto& one) {
        const auto* own = value_of_partition(task, "currentOffsets", one.key());
        if (!own) return true;
        if (*own == one.value()) return false;
        const auto number = [&](const boost::json::value& of, std::string_view key) {
            const auto* value = value_of_partition(of, key, one.key());
            return value && value->is_number() ? std::optional(value->template to_number<double>())
                                               : std::nullopt;
        };
        const auto ahead = number(other, "currentOffsets");
        if (ahead && own->is_number())
            return *ahead - own->template to_number<double>() >
                   share * (*ahead - number(other, "startingOffsets").value_or(*ahead));
        const auto lag = number(task, "lagMillis");
        return !lag || *lag - number(other, "lagMillis").value_or(0) >
                           static_cast<double>(tolerated.count());
    });
}

}  // namespace

Result<TasksInStep> parse_tasks_in_step(int status, std::string_view body) {
    return read_strictly(status, body, [](const boost::json::value& report) {
        const auto now = config::parse_wall_time(string_at(report, "generationTime")).value();
        std::map<std::string_view, std::vector<const boost::json::value*>> groups;
        for (const auto* key : {"activeTasks", "publishingTasks"}) {
            for (const auto& task : report.at("payload").at(key).as_array())
                groups[cluster::group_of_task(string_at(task, "id"))].push_back(&task);
        }
        TasksInStep tasks;
        for (const auto& [group, replicas] : groups) {
            for (const auto* task : replicas)
                tasks[std::string(string_at(*task, "id"))] = std::ranges::none_of(
                    replicas, [&](const auto* other) { return is_behind(*task, *other, now); });
        }
        return tasks;
    });
}

std::vector<cluster::ListedTask> shuffling_jobs(const cluster::TaskList& list) {
    std::set<std::string_view> shuffling;
    for (const auto& task : list.tasks) {
        if (task.type.starts_with("partial_") &&
            (task.type.ends_with("_generate") || task.type.ends_with("_merge")))
            shuffling.insert(task.job);
    }
    auto jobs = list.tasks;
    std::erase_if(
        jobs, [&](const auto& task) { return task.has_ended() || !shuffling.contains(task.id); });
    return jobs;
}

std::vector<std::string> hidden_jobs(const std::vector<Worker>& workers,
                                     const cluster::TaskList& list) {
    std::vector<std::string> hidden;
    if (!list.has_all_running) return hidden;
    for (const auto& worker : workers) {
        std::ranges::copy_if(worker.tasks, std::back_inserter(hidden), [&](const std::string& id) {
            return (id.starts_with("index_parallel_") || id.starts_with("partial_")) &&
                   std::ranges::count(list.tasks, id, &cluster::ListedTask::id) == 0;
        });
    }
    return hidden;
}

Result<std::vector<Worker>> parse_workers(int status, std::string_view body) {
    return read_strictly(status, body, [](const boost::json::value& list) {
        std::vector<Worker> workers;
        for (const auto& one : list.as_array()) {
            const auto& worker = one.at("worker").as_object();
            const auto host = excerpt(worker.at("host").as_string(), 300);
            workers.push_back({host, druidwatch::text_of(worker, "scheme") + "://" + host,
                               value_to<std::vector<std::string>>(one.at("availabilityGroups")),
                               false, cluster::takes_tasks(one)});
            if (const auto* tasks = one.as_object().if_contains("runningTasks"))
                workers.back().tasks = value_to<std::vector<std::string>>(*tasks);
            workers.back().last_task_ended =
                config::parse_wall_time(string_at(one, "lastCompletedTaskTime"))
                    .value_or(WallTime::max());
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
        if (!servers[i].replicas) continue;
        const auto dropped = drops.find(servers[i].name);
        for (const auto& replica : *servers[i].replicas) {
            if (dropped == drops.end() || !dropped->second.contains(replica.id))
                lasting.push_back({replica.id, replica.source, i});
        }
    }
    std::ranges::sort(lasting, {}, &SegmentReplica::id);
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
    return brackets_.size() <= 2 && item_.size() < longest_id && replicas_.size() < most_ids;
}

void SegmentListParser::add(std::string_view id) {
    const auto source = data_source_of(id);
    auto known = indexes_.find(source);
    if (known == indexes_.end()) {
        known =
            indexes_.emplace(source, std::ranges::find(sources_, source) - sources_.begin()).first;
        if (known->second == sources_.size()) sources_.emplace_back(source);
    }
    replicas_.push_back({hash_of(id), known->second, 0});
}

std::optional<std::vector<SegmentReplica>> SegmentListParser::finish(
    std::vector<std::string>& sources) && {
    if (brackets_ != "[]") return {};
    sources = std::move(sources_);
    replicas_.shrink_to_fit();
    return std::move(replicas_);
}

}  // namespace druidwatch::stopping
