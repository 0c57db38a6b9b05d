#include "recording/anonymizer.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <regex>

#include <arpa/inet.h>
#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "base/text.hpp"

namespace druidwatch::recording {
namespace {

constexpr std::string_view letters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
constexpr std::string_view letters_of_ipv6 = "0123456789abcdefABCDEF:.";

bool is_address(int family, std::string_view word) {
    in6_addr address{};  // large enough for both families
    return inet_pton(family, std::string(word).c_str(), &address) == 1;
}

/// The part of a word that may be a name or an IPv4 address. Full stops may stand around it, as in
/// "*.corp.example" and at the end of a sentence.
std::string_view name_in(std::string_view word) {
    const auto begin = std::min(word.find_first_not_of('.'), word.size());
    return word.substr(begin, word.find_last_not_of('.') + 1 - begin);
}

/// The part of a word that is an IPv6 address; empty if there is none. A colon or a port may
/// follow, as in "connect to 2001:db8::7: refused".
std::string_view ipv6_in(std::string_view word) {
    if (std::ranges::count(word, ':') < 2) return {};
    if (word.starts_with(':') && !word.starts_with("::")) word.remove_prefix(1);
    for (auto end = word.size(); end != word.npos && end > 2;
         end = word.find_last_of(".:", end - 1)) {
        if (is_address(AF_INET6, word.substr(0, end))) return word.substr(0, end);
    }
    return {};
}

/// Whether a word can be the name of a host. Numbers, times and the ids of servers can't be, and
/// they stand before a colon, too.
bool can_be_host(const std::string& word) {
    static const std::regex others(
        R"([\d.-]*|\d{4}-\d\d-\d\dt\d\d|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})");
    return !std::regex_match(word, others);
}

/// Whether a port follows, or the address that Java writes: zk1:2181, zk1/10.1.2.3:2181.
bool has_port_or_address(std::string_view after) {
    if (after.starts_with("/<unresolved>")) return true;
    const bool has_digit =
        after.size() > 1 && std::isdigit(static_cast<unsigned char>(after[1])) != 0;
    if (!has_digit || after[0] == ':') return has_digit;
    const auto end = after.find_first_not_of("0123456789.", 1);
    return after[0] == '/' && is_address(AF_INET, after.substr(1, end - 1));
}

/// Whether the word is in the list of a group's members: "members":["hera","zeus"].
bool is_group_member(std::string_view before) {
    const auto list = before.ends_with('"') ? before.rfind('[') : before.npos;
    return list != before.npos && before.substr(0, list).ends_with("\"members\":") &&
           !before.substr(list).contains(']');
}

/// Whether the word is the name of a standby, of its slot, or of a member of a group. The field
/// that follows tells it.
bool is_name_of_server(std::string_view after) {
    constexpr std::array next_fields{"\",\"address\":\"", "\",\"active\":", "\",\"members\":["};
    return std::ranges::any_of(next_fields,
                               [&](const char* field) { return after.starts_with(field); });
}

/// Whether what stands around a word shows that the word is a host: //zk1, host=pg1, zk1:2181, or
/// "host":"pg1". In a list, this may stand around another host: zk1,zk2:2181.
bool stands_as_host(std::string_view before, std::string_view after) {
    constexpr std::array signs{"//",
                               "@",
                               "host=",
                               "\"host\":\"",
                               "\"source_host\":\"",
                               "\"client_name\":\"",
                               "\"slot\":\"",
                               "\"same_as\":\"",
                               "server_name: ",
                               "UnknownHostException: ",  // Java
                               "host name \\\"",          // PostgreSQL
                               "server at \\\"",
                               "Host '",  // MySQL
                               "@'"};
    static const std::string of_list = std::string(letters) + ",";
    if (is_group_member(before) || is_name_of_server(after)) return true;
    if (before.ends_with(','))
        before = before.substr(0, before.find_last_not_of(of_list + ":") + 1);
    if (after.starts_with(',')) {
        after.remove_prefix(std::min(after.find_first_not_of(of_list), after.size()));
    }
    return has_port_or_address(after) ||
           std::ranges::any_of(signs, [&](const char* sign) { return before.ends_with(sign); });
}

/// The name of a host as `names_` has it. Patroni writes pg_node_1 for the host pg-node-1.
std::string key_of(std::string_view word) {
    auto key = lower_case(word);
    std::ranges::replace(key, '_', '-');
    return key;
}

/// Calls `visit(before, word, after)` for each word of these letters, without what `part` leaves
/// out.
template <class Part, class Visit>
void for_each_word(std::string_view text, std::string_view of, Part part, Visit visit) {
    for (std::size_t at = 0; at < text.size();) {
        const auto begin = text.find_first_of(of, at);
        if (begin == text.npos) break;
        at = std::min(text.find_first_not_of(of, begin), text.size());
        const std::string_view word = part(text.substr(begin, at - begin));
        if (word.empty()) continue;
        const auto place = static_cast<std::size_t>(word.data() - text.data());
        visit(text.substr(0, place), word, text.substr(place + word.size()));
    }
}

/// Replaces each word for which `replacement(before, word, after)` returns a text.
template <class Part, class Replacement>
std::string replaced(std::string_view text, std::string_view of, Part part,
                     Replacement replacement) {
    std::string result;
    std::size_t copied = 0;
    for_each_word(text, of, part,
                  [&](std::string_view before, std::string_view word, std::string_view after) {
                      const std::string* other = replacement(before, word, after);
                      if (other == nullptr) return;
                      result.append(text.substr(copied, before.size() - copied)).append(*other);
                      copied = before.size() + word.size();
                  });
    return result.append(text.substr(copied));
}

}  // namespace

Anonymizer::Anonymizer(std::string_view text) {
    for_each_word(text, letters_of_ipv6, ipv6_in,
                  [&](std::string_view, std::string_view word, std::string_view) {
                      const auto address = lower_case(word);
                      if (word.size() < 3 || is_loopback(address)) return;
                      const auto other = fmt::format("fd00::{:x}", addresses_ + 1);
                      if (names_.try_emplace(address, other).second) ++addresses_;
                  });
    for_each_word(text, letters, name_in,
                  [&](std::string_view before, std::string_view word, std::string_view after) {
                      const auto name = key_of(word);
                      if (is_loopback(name)) return;
                      if (is_address(AF_INET, name)) {
                          const auto other =
                              fmt::format("10.0.{}.{}", addresses_ / 250, addresses_ % 250 + 1);
                          if (names_.try_emplace(name, other).second) ++addresses_;
                      } else if (stands_as_host(before, after) && can_be_host(name)) {
                          add_name(name);
                      }
                  });
    // Error texts name hosts in many ways. So what looks like a known host is one, too.
    for_each_word(text, letters, name_in,
                  [&](std::string_view, std::string_view word, std::string_view) {
                      if (!word.contains('.')) return;
                      const auto name = key_of(word);
                      if (can_be_host(name) && is_like_known(name)) add_name(name);
                  });
    for (const auto& domain : domains_) {
        if (domain.contains('.')) names_.try_emplace(domain, "example");
    }
}

/// Whether the name has the domain of a known host, or begins with the short name of one.
bool Anonymizer::is_like_known(const std::string& name) const {
    if (domains_.contains(name)) return false;
    auto dot = name.find('.');
    if (names_.contains(name.substr(0, dot))) return true;
    for (; dot != name.npos; dot = name.find('.', dot + 1)) {
        if (domains_.contains(name.substr(dot + 1))) return true;
    }
    return false;
}

/// zk1.example is the same host as zk1, if no other name begins so.
void Anonymizer::add_name(const std::string& name) {
    if (names_.contains(name)) return;
    const auto dot = name.find('.');
    if (dot == name.npos) {
        names_[name] = fmt::format("host{}", ++hosts_);
        return;
    }
    domains_.insert(name.substr(dot + 1));
    const auto label = name.substr(0, dot);
    // The label may be a number, as in 1.zk.example. Numbers elsewhere must stay.
    const bool is_name = can_be_host(label);
    if (is_name && !names_.contains(label)) names_[label] = fmt::format("host{}", ++hosts_);
    const auto other = is_name ? names_[label] + ".example" : std::string();
    const bool is_taken = !is_name || std::ranges::any_of(names_, [&](const auto& known) {
        return known.second == other;
    });
    names_[name] = is_taken ? fmt::format("host{}.example", ++hosts_) : other;
}

std::string Anonymizer::applied_to(std::string_view text) const {
    const auto without_ipv6 = replaced(
        text, letters_of_ipv6, ipv6_in,
        [&](std::string_view, std::string_view word, std::string_view) -> const std::string* {
            const auto known = names_.find(lower_case(word));
            return known == names_.end() ? nullptr : &known->second;
        });
    return replaced(without_ipv6, letters, name_in,
                    [&](std::string_view before, std::string_view word,
                        std::string_view after) -> const std::string* {
                        const auto known = names_.find(key_of(word));
                        if (known == names_.end()) return nullptr;
                        // A host may be called as something else, for example "leader" or "broker".
                        const bool is_ambiguous = word.find_first_of("0123456789.-") == word.npos;
                        return is_ambiguous && !stands_as_host(before, after) ? nullptr
                                                                              : &known->second;
                    });
}

}  // namespace druidwatch::recording
