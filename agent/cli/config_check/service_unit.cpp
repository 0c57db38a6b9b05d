#include "cli/config_check/service_unit.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <set>

#include "base/answer_text.hpp"
#include "base/text.hpp"

namespace druidwatch::cli {
namespace {

using Variables = std::map<std::string, std::string>;

/// Reads the lines NAME=TEXT of a file.
std::vector<std::pair<std::string, std::string>> read_assignments(const std::string& path) {
    std::vector<std::pair<std::string, std::string>> assignments;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
        const auto text = trimmed(line);
        const auto equals = text.find('=');
        if (equals == text.npos || text.starts_with('#') || text.starts_with(';')) continue;
        assignments.emplace_back(trimmed(text.substr(0, equals)), trimmed(text.substr(equals + 1)));
    }
    return assignments;
}

/// Takes a text in quotes off the front of `text`. In double quotes, a backslash can stand before
/// the characters "\`$.
std::string take_quoted(std::string_view& text) {
    const char quote = text.front();
    std::string taken;
    std::size_t at = 1;
    for (; at < text.size() && text[at] != quote; ++at) {
        const bool is_escaped = quote == '"' && text[at] == '\\' && at + 1 < text.size() &&
                                std::string_view("\"\\`$").contains(text[at + 1]);
        if (is_escaped) ++at;
        taken += text[at];
    }
    text.remove_prefix(std::min(at + 1, text.size()));
    return taken;
}

/// Reads a value as systemd does. It is not as in a shell: a blank and a # belong to the value, and
/// a quote counts only at the beginning. These three mean the same:
///
///     p4\\ss #1        'p4\ss #1'        "p4\\ss #1"
std::string value_of(std::string_view text) {
    std::string value;
    while (text.starts_with('"') || text.starts_with('\'')) {
        value += take_quoted(text);
        text = trimmed(text);
    }
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '\\' && at + 1 < text.size()) ++at;
        value += text[at];
    }
    return value;
}

/// Reads the variables in the setting `Environment` of a unit. In a unit, %% stands for %.
///
///     DRUID_PASSWORD=secret "OTHER=with a blank"
void add_variables(std::string text, Variables& variables) {
    for (auto at = text.find("%%"); at != text.npos; at = text.find("%%", at + 1)) {
        text.erase(at, 1);
    }
    for (const auto& word : split_as_systemd(text)) {
        const auto equals = word.find('=');
        if (equals == word.npos) continue;
        variables.insert_or_assign(word.substr(0, equals), word.substr(equals + 1));
    }
}

/// The unit of the package: packaging/druidwatch.service.
ServiceUnit packaged_unit() {
    return {.user = "druidwatch",
            .hides_home = true,
            .hides_tmp = true,
            .protects_system = true,
            .writable = {"/var/lib/druidwatch"},
            .descriptors = 65'536};
}

/// The files that change the unit, in the order in which systemd reads them.
std::vector<std::string> drop_ins_of(const std::string& unit) {
    std::set<std::string> files;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(unit + ".d", error)) {
        if (entry.path().extension() == ".conf") files.insert(entry.path().string());
    }
    return {files.begin(), files.end()};
}

bool is_off(std::string_view text) {
    constexpr std::array<std::string_view, 7> off{"", "0", "no", "n", "false", "f", "off"};
    return std::ranges::find(off, lower_case(text)) != off.end();
}

/// Adds the words of a setting that is a list. An empty setting removes what was set before.
void add_words(std::vector<std::string>& words, const std::string& text) {
    if (text.empty()) words.clear();
    std::ranges::move(split_as_systemd(text), std::back_inserter(words));
}

/// Adds where the service sees the folders of BindPaths: "/srv/keys -/home/ops/keys:/keys:rbind".
void add_mounted(std::vector<std::string>& mounted, const std::string& text) {
    std::vector<std::string> binds;
    add_words(binds, text);
    if (binds.empty()) mounted.clear();
    for (const auto& bind : binds) {
        const auto source = bind.substr(bind.starts_with('-') ? 1 : 0);
        const auto colon = source.find(':');
        const auto target = colon == source.npos ? source : source.substr(colon + 1);
        mounted.push_back(target.substr(0, target.find(':')));
    }
}

/// Applies one line of a unit. `files` are those of EnvironmentFile.
void apply(const std::string& setting, const std::string& text, ServiceUnit& unit,
           std::vector<std::string>& files) {
    if (setting == "User") {
        unit.user = text;
    } else if (setting == "Group") {
        if (!text.empty()) unit.groups.push_back(text);
    } else if (setting == "SupplementaryGroups") {
        add_words(unit.groups, text);
    } else if (setting == "ProtectHome") {
        unit.hides_home = !is_off(text) && text != "read-only";
    } else if (setting == "PrivateTmp") {
        unit.hides_tmp = !is_off(text);
    } else if (setting == "BindPaths" || setting == "BindReadOnlyPaths") {
        add_mounted(unit.mounted, text);
    } else if (setting == "ProtectSystem") {
        unit.protects_system = text == "strict";
    } else if (setting == "ReadWritePaths") {
        add_words(unit.writable, text);
    } else if (setting == "StateDirectory") {
        for (const auto& name : split_as_systemd(text)) unit.writable.push_back("/var/lib/" + name);
    } else if (setting == "LimitNOFILE") {
        unit.descriptors =
            to_integer<std::size_t>(text.substr(text.find(':') + 1));  // 4096, or 1024:4096
    } else if (setting == "Environment") {
        if (text.empty()) unit.variables.clear();
        add_variables(text, unit.variables);
    } else if (setting == "EnvironmentFile") {
        if (text.empty()) files.clear();
        // A dash means that the file may be missing.
        files.push_back(text.substr(text.starts_with('-') ? 1 : 0));
    }
}

}  // namespace

std::vector<std::string> split_as_systemd(std::string_view text) {
    std::vector<std::string> words;
    char quote = 0;
    bool is_in_word = false;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        const bool is_quote = quote == 0 ? c == '"' || c == '\'' : c == quote;
        if (quote == 0 && (c == ' ' || c == '\t')) {
            is_in_word = false;
            continue;
        }
        if (!is_in_word) words.emplace_back();
        is_in_word = true;
        if (is_quote) {
            quote = quote == 0 ? c : 0;
        } else if (c == '\\' && at + 1 < text.size()) {
            words.back() += text[++at];
        } else {
            words.back() += c;
        }
    }
    return words;
}

ServiceUnit read_service_unit(const std::string& etc) {
    const auto path = etc + "/systemd/system/druidwatch.service";
    auto unit = packaged_unit();
    std::vector<std::string> files{etc + "/default/druidwatch"};
    std::vector<std::string> changes = drop_ins_of(path);
    std::error_code error;
    if (std::filesystem::exists(path, error)) {
        // This file replaces the packaged unit as a whole.
        unit = {};
        files.clear();
        changes.insert(changes.begin(), path);
    }
    for (const auto& change : changes) {
        for (const auto& [setting, text] : read_assignments(change)) {
            apply(setting, text, unit, files);
        }
    }
    // A variable in a file replaces the one in the unit.
    for (const auto& file : files) {
        for (const auto& [name, text] : read_assignments(file)) {
            unit.variables.insert_or_assign(name, value_of(text));
        }
    }
    return unit;
}

}  // namespace druidwatch::cli
