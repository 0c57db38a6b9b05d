#include <boost/url/parse.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "config/sections/sections.hpp"
#include "config/sql_text.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

Codec<std::string> text_codec(std::string expected,
                              Parsed<std::string> (*parse)(std::string_view)) {
    return scalar_codec<std::string>(std::move(expected), parse, std::identity());
}

bool is_plain_word(std::string_view text) {
    return !text.empty() && text.size() <= 64 && std::ranges::all_of(text, [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
    });
}

Parsed<std::string> parse_query_name(std::string_view text) {
    if (is_plain_word(text)) return std::string(text);
    return std::unexpected(Complaint{fmt::format("`{}` is no name for a query", text),
                                     "write at most 64 letters, digits, and the signs - _ ."});
}

/// Druid's native engine can't write. But since Druid 34, a statement SET before the query can
/// choose another engine. So only a single SELECT passes.
Parsed<std::string> parse_select(std::string_view text) {
    auto sql = trimmed(text);
    auto tokens = tokens_of_sql(sql);
    std::erase_if(tokens, std::mem_fn(&SqlToken::is_comment));
    // Older releases of Druid refuse a semicolon at the end.
    if (!tokens.empty() && tokens.back().text == ";") {
        sql = sql.substr(0, tokens.back().begin);
        tokens.pop_back();
    }
    const auto first = std::ranges::find_if(tokens, [](auto one) { return one.text != "("; });
    if (first == tokens.end() ||
        (!is_same_word(first->text, "SELECT") && !is_same_word(first->text, "WITH")))
        return std::unexpected(
            Complaint{"the query does not begin with SELECT or WITH",
                      "write one query that only reads, and put settings into `context`"});
    if (std::ranges::count(tokens, ";", &SqlToken::text) > 0)
        return std::unexpected(
            Complaint{"the query has a semicolon, so it may be several statements",
                      "write one query that only reads"});
    if (sql.size() > NamedQuery::most_bytes)
        return std::unexpected(
            Complaint{fmt::format("the query has more than {} bytes", NamedQuery::most_bytes),
                      "write a shorter query"});
    return std::string(sql);
}

/// A comment ends with its line. So if YAML has joined the lines, Druid would ignore the next one.
bool comment_has_joined_line(const Value& sql) {
    return std::ranges::any_of(tokens_of_sql(sql.text), [&](const SqlToken& token) {
        const auto next_line = std::ranges::upper_bound(sql.joined_lines, token.begin);
        return token.kind == SqlToken::Kind::line_comment && next_line != sql.joined_lines.end() &&
               *next_line < token.begin + token.text.size();
    });
}

Codec<std::string> select_codec() {
    auto codec = text_codec("one SELECT or WITH, of at most 4000 bytes", parse_select);
    codec.read = [read = codec.read](const Value& value,
                                     Problems& problems) -> std::optional<std::string> {
        if (!comment_has_joined_line(value)) return read(value, problems);
        problems.add(value.place,
                     "YAML joins the lines of this query, so a comment would hide the next line",
                     "write `sql: |-`, and the query in the lines below it");
        return {};
    };
    return codec;
}

Parsed<std::string> parse_context_key(std::string_view text) {
    constexpr std::string_view reserved[] = {
        "engine",   "executionMode", "selectDestination",   "timeout",
        "queryId",  "sqlQueryId",    "useResultLevelCache", "populateResultLevelCache",
        "useCache", "populateCache"};
    if (std::ranges::any_of(reserved, std::bind_front(is_same_word, text)))
        return std::unexpected(Complaint{fmt::format("`{}` can't be set in the context", text),
                                         "remove it: the agent chooses the engine, the caches and "
                                         "the id, and `timeout` is a key of the query"});
    if (is_plain_word(text)) return std::string(text);
    return std::unexpected(Complaint{fmt::format("`{}` is no key of Druid's query context", text),
                                     "write a key such as sqlTimeZone"});
}

/// Chats and the page make a link of it, so it has no sign that would end a link there.
Parsed<std::string> parse_link(std::string_view text) {
    const auto url = boost::urls::parse_uri(text);
    if (url && (url->scheme() == "http" || url->scheme() == "https") &&
        text.find_first_of("()") == std::string_view::npos)
        return std::string(text);
    return std::unexpected(Complaint{fmt::format("`{}` is no link", text),
                                     "write a URL such as https://wiki.example/clicks, with %20 "
                                     "for a space and %28 and %29 for brackets"});
}

void check_query(NamedQuery& query, const Value& map, Problems& problems) {
    if (2 * query.timeout > query.interval)
        problems.add(map.place, "the query could run for more than half of the time",
                     "write an interval of at least twice the timeout");
}

Codec<NamedQuery> query_section() {
    using Expect = NamedQuery::Expect;
    return map_of(Section<NamedQuery>{
        "a map with name, sql and expect",
        {required(key("name", &NamedQuery::name,
                      text_codec("a name, such as clicks-are-fresh", parse_query_name),
                      "The label `node` of its alert, and the label `query` of its metrics.")),
         required(key("sql", &NamedQuery::sql, select_codec(), "The query, in Druid SQL.")),
         key("expect", &NamedQuery::expect,
             one_of<Expect>(
                 {{"no_error", Expect::no_error}, {"rows", Expect::rows}, {"true", Expect::truth}}),
             "The right answer: any, at least one row, or `true` in the first column of the first "
             "row."),
         key("interval", &NamedQuery::interval, duration(10s, 1h),
             "How often one Broker gets the query."),
         key("timeout", &NamedQuery::timeout, duration(1s, 1min), "When Druid cancels the query."),
         key("severity", &NamedQuery::is_critical,
             one_of<bool>({{"warning", false}, {"critical", true}}),
             "A critical query pages, and breaks the part `queries`."),
         key("context", &NamedQuery::context,
             named("a map, such as {sqlTimeZone: Europe/Berlin}",
                   text_codec("a key of Druid's query context", parse_context_key), one_line()),
             "Druid's query context."),
         key("labels", &NamedQuery::labels, labels(), "Labels for its alerts."),
         key("summary", &NamedQuery::summary, one_line(), "The first sentence of NamedQueryFails."),
         key("runbook_url", &NamedQuery::runbook_url, text_codec("a URL", parse_link),
             "Your own runbook for NamedQueryFails.")},
        check_query});
}

}  // namespace

Codec<std::vector<NamedQuery>> named_queries() {
    auto codec = list_of(query_section(), [](const NamedQuery& query) { return query.name; });
    codec.read = [read = codec.read](const Value& value, Problems& problems) {
        if (value.items.size() > NamedQuery::most_in_a_cluster)
            problems.add(
                value.place,
                fmt::format("there are more than {} queries", NamedQuery::most_in_a_cluster),
                "keep those that matter most");
        return read(value, problems);
    };
    return codec;
}

}  // namespace druidwatch::config
