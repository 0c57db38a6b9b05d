#include "simulation/scenario/cases.hpp"

#include <fstream>
#include <set>

#include <fmt/ranges.h>

#include "base/text.hpp"
#include "config/values.hpp"

namespace druidwatch::simulation {
namespace {

constexpr std::string_view separator = "----";

/// "a=1|2" has "a=1" and "a=2".
Words alternatives_of(std::string_view word) {
    const auto key = word.substr(0, word.find('=') + 1);
    Words all;
    for (const auto one : std::views::split(word.substr(key.size()), '|'))
        all.push_back(std::string(key).append(one.begin(), one.end()));
    return all;
}

/// The opposite of `alternatives_of`.
std::string word_with(const Words& alternatives) {
    std::string word = alternatives.front();
    for (const auto& one : alternatives | std::views::drop(1))
        word += '|' + one.substr(one.find('=') + 1);
    return word;
}

using Combinations = std::vector<Words>;

Words choices_at(const Combinations& combinations, std::size_t place) {
    Words choices;
    for (const auto& one : combinations) {
        if (std::ranges::count(choices, one[place]) == 0) choices.push_back(one[place]);
    }
    return choices;
}

/// Says which of `all` these are, from the word at `place` on. For example, "kill" and
/// "freeze discovery=dns|router". Choices with the same rest share one description.
Words describe(const Combinations& some, const Combinations& all, std::size_t place = 0) {
    if (place == all.front().size()) return {""};
    std::vector<std::pair<Words, Words>> choices_by_rest;
    for (const auto& choice : choices_at(some, place)) {
        auto its = some;
        std::erase_if(its, [&](const Words& one) { return one[place] != choice; });
        const auto rest = describe(its, all, place + 1);
        const auto same = std::ranges::find(choices_by_rest, rest, &std::pair<Words, Words>::first);
        (same == choices_by_rest.end() ? choices_by_rest.emplace_back(rest, Words()) : *same)
            .second.push_back(choice);
    }
    Words descriptions;
    for (const auto& [rests, choices] : choices_by_rest) {
        const auto word = choices == choices_at(all, place) ? "" : ' ' + word_with(choices);
        for (const auto& rest : rests) descriptions.push_back(word + rest);
    }
    return descriptions;
}

using Times = std::set<seconds>;

/// "25s", or "25s..31s" if the variants differ.
std::string text_of(const Times& times) {
    const auto first = config::print_duration(*times.begin());
    return times.size() == 1 ? first : first + ".." + config::print_duration(*times.rbegin());
}

/// One outcome, in all variants that have it.
struct SharedOutcome {
    Times from;
    Times until;
    Combinations variants;
};

/// By kind, text, whether it has ended, and how often it came before.
using SharedOutcomes = std::map<std::tuple<std::string, std::string, bool, int>, SharedOutcome>;

void add_outcomes(SharedOutcomes& shared, const Report& report, const Words& choices) {
    const auto rounded = [](Time at) {
        return std::chrono::round<seconds>(at - scenario_begins - step_length);
    };
    std::map<std::string, int> before;
    for (const auto& [kind, text, from, until] : report.outcomes) {
        auto& one = shared[{kind, text, until.has_value(), before[kind + text]++}];
        one.from.insert(rounded(from));
        if (until) one.until.insert(rounded(*until));
        one.variants.push_back(choices);
    }
}

Words joined_to_lines(const Words& texts) {
    constexpr std::size_t longest = 110;
    Words lines;
    for (const auto& text : texts) {
        if (lines.empty() || lines.back().size() + text.size() > longest) {
            lines.push_back(text);
        } else {
            lines.back() += ", " + text;
        }
    }
    return lines;
}

std::vector<Case> read_file(const std::filesystem::path& path) {
    std::ifstream file(path);
    if (!file) throw std::runtime_error(path.string() + " can't be read");
    std::vector<Case> cases;
    enum { between, in_comment, in_input, in_expected } place = between;
    std::size_t number = 0;
    for (std::string line; std::getline(file, line);) {
        if (++number == 1 && line.starts_with("\xEF\xBB\xBF")) line.erase(0, 3);
        line = trimmed(line);
        if (line.empty() && (place == between || place == in_expected)) {
            place = between;
            continue;
        }
        if (place == between) {
            cases.push_back({path});
            place = in_comment;
        }
        auto& last = cases.back();
        if (place == in_comment && !words_of(line).empty()) {
            last.line = number;
            place = in_input;
        }
        if (line == separator) {
            place = in_expected;
        } else {
            (place == in_expected ? last.expected : last.input) += line + '\n';
        }
    }
    return cases;
}

}  // namespace

std::vector<Case::Variant> Case::variants() const {
    std::vector<Variant> all(1);
    for (const auto text : std::views::split(input, '\n')) {
        for (const auto& word : words_of({text.begin(), text.end()})) {
            const auto alternatives = alternatives_of(word);
            for (const auto& variant : std::exchange(all, {})) {
                for (const auto& choice : alternatives) {
                    all.push_back({variant.choices, variant.text + choice + ' '});
                    if (alternatives.size() > 1) all.back().choices.push_back(choice);
                }
            }
        }
        for (auto& variant : all) variant.text += '\n';
    }
    return all;
}

std::string Case::result_of(const std::vector<Report>& reports) const {
    Combinations all;
    SharedOutcomes shared;
    for (const auto& variant : variants()) {
        add_outcomes(shared, reports[all.size()], variant.choices);
        all.push_back(variant.choices);
    }
    // Alerts with the same times, severity and variants share a line.
    std::map<std::tuple<seconds, std::string, std::string, std::string>, Words> lines;
    for (const auto& [key, one] : shared) {
        const auto times =
            text_of(one.from) + (one.until.empty() ? "" : " to " + text_of(one.until));
        const auto only =
            one.variants == all
                ? ""
                : fmt::format(
                      "  [{}]",
                      fmt::format("{}", fmt::join(describe(one.variants, all), ";")).substr(1));
        lines[{*one.from.begin(), std::get<0>(key), times, only}].push_back(std::get<1>(key));
    }
    std::size_t width = 0;
    for (const auto& [key, texts] : lines) width = std::max(width, std::get<2>(key).size());
    std::string result;
    for (const auto& [key, texts] : lines) {
        const auto& [first, kind, times, only] = key;
        for (const auto& text : joined_to_lines(texts))
            result += fmt::format("{:{}}  {}: {}{}\n", times, width, kind, text, only);
    }
    return result.empty() ? "nothing\n" : result;
}

std::vector<Case> read_cases(const std::filesystem::path& path) {
    if (!is_directory(path)) return read_file(path);
    const std::set<std::filesystem::path> files(std::filesystem::recursive_directory_iterator(path),
                                                {});
    std::vector<Case> cases;
    for (const auto& file : files) {
        if (file.extension() == ".txt")
            std::ranges::move(read_file(file), std::back_inserter(cases));
    }
    return cases;
}

void write_cases(const std::vector<Case>& cases) {
    std::map<std::filesystem::path, Words> files;
    for (const auto& one : cases)
        files[one.file].push_back(fmt::format("{}{}\n{}", one.input, separator, one.expected));
    for (const auto& [path, texts] : files) {
        if (!(std::ofstream(path) << fmt::format("{}", fmt::join(texts, "\n")) << std::flush))
            throw std::runtime_error(path.string() + " can't be written");
    }
}

}  // namespace druidwatch::simulation
