#include "cluster/druid/data_queries.hpp"

#include <boost/algorithm/string/replace.hpp>
#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;
using Outcome = DataQuery::Outcome;

namespace {

/// Reads the number of milliseconds that follows `words`.
std::optional<milliseconds> limit_after(std::string_view words, std::string_view text) {
    const auto at = text.find(words);
    if (at == text.npos) return {};
    text.remove_prefix(at + words.size());
    const auto number =
        to_integer<std::uint32_t>(text.substr(0, text.find_first_not_of("0123456789")));
    return number > 0U ? std::optional(milliseconds(*number)) : std::nullopt;
}

}  // namespace

Result<std::vector<std::string>> parse_names(int status, std::string_view body) {
    if (status != 200) return std::unexpected(failure_of_answer(status, body, Permission::user));
    const auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));
    std::vector<std::string> names;
    for (const auto& item : document.get_array()) {
        const auto* name = item.is_object() ? item.get_object().if_contains("TABLE_NAME") : &item;
        if (!name || !name->is_string()) return std::unexpected(unreadable(body));
        auto& added = names.emplace_back(name->get_string());
        std::ranges::replace_if(added, [](unsigned char c) { return c < ' '; }, '?');
    }
    sort_without_doubles(names);
    return names;
}

Tables compare_tables(const std::vector<std::string>& with_segments,
                      const std::vector<std::string>& tables) {
    std::vector<std::string> known;
    std::vector<std::string> missing;
    for (const auto& name : with_segments)
        (std::ranges::binary_search(tables, name) ? known : missing).push_back(name);
    return {std::move(known), std::move(missing)};
}

std::string describe(const Tables& tables) {
    return fmt::format("data sources with a table: {} of {}", tables.known.size(),
                       tables.known.size() + tables.missing.size());
}

std::string plain_query_of_table(std::string_view name) {
    // The condition is for druid.sql.planner.requireTimeCondition.
    const auto sql =
        fmt::format(R"(SELECT __time FROM "{}" WHERE __time < CURRENT_TIMESTAMP LIMIT 0)",
                    boost::replace_all_copy(std::string(name), "\"", "\"\""));
    const auto quoted = json::serialize(json::string_view(sql));
    return quoted.substr(1, quoted.size() - 2);
}

Result<Tables> parse_plain_query_of_table(int status, std::string_view body,
                                          const std::string& name,
                                          const std::vector<std::string>& sources) {
    if (status == 200) return Tables{.known = sources};
    if (status == 400 && body.contains("not found")) return Tables{.missing = {name}};
    return std::unexpected(failure_of_answer(status, body, Permission::user));
}

std::string time_boundary_query(std::string_view data_source) {
    return json::serialize(
        json::object{{"queryType", "timeBoundary"}, {"dataSource", data_source}});
}

std::string with_limits(std::string_view query, std::string_view query_id, milliseconds timeout,
                        Priority priority) {
    json::object context{{"queryId", query_id},
                         {"timeout", timeout.count()},
                         {"priority", -1},
                         {"useCache", false},
                         {"populateCache", false},
                         {"useResultLevelCache", false},
                         {"populateResultLevelCache", false}};
    if (priority == Priority::of_users) context.erase("priority");
    auto document = parse_json(query);
    auto& own = document.as_object()["context"];
    if (own.is_object()) context.insert(own.get_object().begin(), own.get_object().end());
    own = std::move(context);
    return json::serialize(document);
}

std::string with_id(std::string_view query, std::string_view query_id) {
    auto document = parse_json(query);
    document.as_object()["context"] = json::object{{"queryId", query_id}};
    return json::serialize(document);
}

std::optional<milliseconds> longest_timeout_in_properties(std::string_view body) {
    return limit_after(R"("druid.server.http.maxQueryTimeout":")", body);
}

std::optional<milliseconds> longest_timeout_in_error(std::string_view body) {
    if (!body.contains("Configured timeout = ")) return {};
    return limit_after("is more than enforced limit of ", body);
}

std::string error_of_query(int status, std::string_view body) {
    const auto document = parse_json(body);
    const auto* fields = document.if_object();
    const auto* message = fields ? fields->if_contains("errorMessage") : nullptr;
    constexpr std::size_t longest_error =
        240;  // the names of Java's classes come before the reason
    if (!message || !message->is_string())
        return std::string(
            trimmed(fmt::format("HTTP {} {}", status, excerpt(body, longest_error))));
    const auto host = text_of(*fields, "host");
    return fmt::format("HTTP {}: {}{}", status, excerpt(message->get_string(), longest_error),
                       host.empty() ? "" : fmt::format(" (at {})", host));
}

std::string data_server_in(const json::value& error) {
    auto host = error.is_object() ? text_of(error.get_object(), "host") : "";
    return parse_endpoint(host) ? host : "";
}

DataQuery parse_data_query(int status, std::string_view body) {
    using Obstacle = DataQuery::Obstacle;
    // Druid 37 answers 500, and later releases 403 (QueryLifecycle.java, pull request 19745).
    if ((status == 500 || status == 403) && body.contains("] blocked by rule["))
        return {Outcome::not_allowed, error_of_query(status, body), Obstacle::blocklist};
    if (status == 429) return {Outcome::busy};
    if (status >= 500)
        return {.outcome = status == 504 ? Outcome::times_out : Outcome::fails,
                .error = error_of_query(status, body),
                .host = data_server_in(parse_json(body))};
    if (status == 403)
        return {Outcome::not_allowed,
                "HTTP 403; the user of druid.basic_auth needs READ on this DATASOURCE"};
    if (status != 200)
        return {Outcome::not_allowed, error_of_query(status, body),
                status == 401 ? Obstacle::login : Obstacle::unknown};
    // If a server fails late, Druid has sent 200 already, and breaks off the body.
    const auto document = parse_json(body);
    if (body.empty()) return {Outcome::fails, "HTTP 200, but the answer breaks off"};
    if (!document.is_array()) return {Outcome::fails, unreadable(body).answer};
    return {document.get_array().empty() ? Outcome::no_segments : Outcome::answered};
}

std::string describe(const DataQuery& query) {
    if (query.outcome == Outcome::answered) return "answered";
    if (query.outcome == Outcome::busy) return "the Broker is busy";
    if (query.outcome == Outcome::no_segments) return "no segment is loaded, or the name is wrong";
    return query.error;
}

std::string describe(const DataQueries& queries) {
    const auto& all = queries.by_data_source;
    const auto is_answered = [](const auto& one) {
        return one.second.outcome == Outcome::answered;
    };
    auto text =
        fmt::format("answered: {} of {}", std::ranges::count_if(all, is_answered), all.size());
    if (const auto other = std::ranges::find_if_not(all, is_answered); other != all.end())
        text += fmt::format("; {}: {}", other->first, describe(other->second));
    return text;
}

}  // namespace druidwatch::cluster
