#include "cluster/metadata/gtid_set.hpp"

#include <algorithm>
#include <charconv>
#include <limits>

#include <boost/icl/interval_set.hpp>

#include "base/text.hpp"

namespace druidwatch::cluster {
namespace {

/// Returns the text before the first `mark`, and removes both from `rest`.
std::string_view take_until(std::string_view& rest, char mark) {
    const auto at = rest.find(mark);
    const auto taken = rest.substr(0, at);
    rest = at == std::string_view::npos ? std::string_view{} : rest.substr(at + 1);
    return trimmed(taken);
}

/// Reads a number of at most 2^63 - 1, the highest that MySQL counts to.
template <class Number = std::uint64_t>
std::optional<Number> number(std::string_view text) {
    Number value = 0;
    text = trimmed(text);
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (text.empty() || error != std::errc{} || end != text.data() + text.size()) return {};
    if (value > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) return {};
    return value;
}

/// Since MySQL 8.3 a tag may stand before the intervals that belong to it.
bool is_tag(std::string_view text) {
    const auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
    return !text.empty() && (letter(text.front()) || text.front() == '_');
}

bool is_uuid(std::string_view text) {
    constexpr std::string_view hex_and_dash = "0123456789abcdefABCDEF-";
    return text.size() == 36 && text.find_first_not_of(hex_and_dash) == std::string_view::npos;
}

// GtidSet keeps plain vectors, so that only this file must compile Boost.ICL.
using Numbers = boost::icl::interval_set<std::uint64_t>;

Numbers numbers_of(const GtidSet::Intervals& intervals) {
    Numbers numbers;
    for (const auto& one : intervals)
        numbers += Numbers::interval_type::closed(one.first, one.last);
    return numbers;
}

GtidSet::Intervals intervals_of(const Numbers& numbers) {
    GtidSet::Intervals intervals;
    for (const auto& one : numbers) intervals.push_back({first(one), last(one)});
    return intervals;
}

}  // namespace

std::optional<GtidSet> GtidSet::parse(std::string_view text) {
    GtidSet set;
    for (auto rest = trimmed(text); !rest.empty();) {
        auto source = take_until(rest, ',');
        const auto uuid = take_until(source, ':');
        if (!is_uuid(uuid) || source.empty()) return {};
        auto name = lower_case(uuid);
        while (!source.empty()) {
            const auto part = take_until(source, ':');
            if (is_tag(part)) {
                name = lower_case(uuid) + ":" + lower_case(part);
                continue;
            }
            const auto dash = part.find('-');
            const auto first = number(part.substr(0, dash));
            const auto last =
                dash == std::string_view::npos ? first : number(part.substr(dash + 1));
            if (!first || !last || *first == 0 || *last < *first) return {};
            set.sources_[name].push_back({*first, *last});
        }
    }
    for (auto& [name, intervals] : set.sources_) intervals = intervals_of(numbers_of(intervals));
    return set;
}

std::uint64_t GtidSet::size() const {
    std::uint64_t total = 0;
    for (const auto& [name, intervals] : sources_) {
        for (const auto& interval : intervals) total += interval.last - interval.first + 1;
    }
    return total;
}

GtidSet GtidSet::minus(const GtidSet& other) const {
    GtidSet left;
    for (const auto& [name, intervals] : sources_) {
        const auto taken = other.sources_.find(name);
        auto rest = taken == other.sources_.end()
                        ? intervals
                        : intervals_of(numbers_of(intervals) - numbers_of(taken->second));
        if (!rest.empty()) left.sources_.emplace(name, std::move(rest));
    }
    return left;
}

GtidSet GtidSet::without(std::string_view source) const {
    GtidSet left = *this;
    std::erase_if(left.sources_, [name = lower_case(source)](const auto& entry) {
        return entry.first == name || entry.first.starts_with(name + ":");
    });
    return left;
}

std::string GtidSet::to_string() const {
    std::string text;
    for (const auto& [name, intervals] : sources_) {
        if (!text.empty()) text += ",";
        text += name;
        for (const auto& interval : intervals) {
            text += ":" + std::to_string(interval.first);
            if (interval.last > interval.first) text += "-" + std::to_string(interval.last);
        }
    }
    return text;
}

std::optional<GtidPosition> GtidPosition::parse(std::string_view text) {
    GtidPosition position;
    for (auto rest = trimmed(text); !rest.empty();) {
        auto entry = take_until(rest, ',');
        const auto domain = number<std::uint32_t>(take_until(entry, '-'));
        const auto server = number<std::uint32_t>(take_until(entry, '-'));
        const auto sequence = number(entry);
        if (!domain || !server || !sequence) return {};
        position.domains_[*domain] = {*server, *sequence};
    }
    return position;
}

const GtidPosition::Last* GtidPosition::last_of(std::uint32_t domain) const {
    const auto found = domains_.find(domain);
    return found == domains_.end() ? nullptr : &found->second;
}

std::uint64_t GtidPosition::missing_of(const GtidPosition& other) const {
    std::uint64_t missing = 0;
    for (const auto& [domain, last] : other.domains_) {
        const auto* mine = last_of(domain);
        const auto reached = mine ? mine->sequence : 0;
        if (last.sequence > reached) missing += last.sequence - reached;
    }
    return missing;
}

std::string GtidPosition::to_string() const {
    std::string text;
    for (const auto& [domain, last] : domains_) {
        if (!text.empty()) text += ",";
        text += std::to_string(domain) + "-" + std::to_string(last.server) + "-" +
                std::to_string(last.sequence);
    }
    return text;
}

std::uint64_t GtidPosition::total() const {
    std::uint64_t total = 0;
    for (const auto& [domain, last] : domains_) total += last.sequence;
    return total;
}

}  // namespace druidwatch::cluster
