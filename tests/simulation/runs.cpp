#include "simulation/runs.hpp"

#include <atomic>
#include <cmath>
#include <mutex>
#include <thread>

#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "simulation/first_start.hpp"
#include "simulation/odd_answers.hpp"
#include "simulation/scenario/seeds.hpp"
#include "simulation/story.hpp"

namespace druidwatch::simulation {
namespace {

/// Calls `play` with 0 to `count` - 1 on several threads. Returns how often it returned false.
std::size_t count_failures(std::size_t count, const RunOptions& options,
                           const std::function<bool(std::size_t)>& play) {
    std::atomic<std::size_t> next{0};
    std::atomic<std::size_t> failed{0};
    const auto work = [&] {
        for (auto i = next++; i < count && !(options.stops_at_failure && failed > 0); i = next++)
            failed += play(i) ? 0 : 1;
    };
    std::vector<std::jthread> threads;
    for (unsigned i = 0; i < options.jobs; ++i) threads.emplace_back(work);
    threads.clear();
    return failed;
}

/// Writes the lines of `text` that `other` lacks, each after `sign`.
std::string lines_only_in(const std::string& text, const std::string& other, char sign) {
    std::string lines;
    for (const auto part : std::views::split(text, '\n')) {
        const std::string line(part.begin(), part.end());
        if (!line.empty() && !('\n' + other).contains('\n' + line + '\n'))
            lines += fmt::format("  {} {}\n", sign, line);
    }
    return lines;
}

/// Each line begins with `name`, because several stories are played at once.
std::string trace_of(std::string_view name, const Report& report, Traces traces) {
    if (traces == Traces::checksums)
        return fmt::format("{} checksum {:016x}\n", name, std::hash<std::string>()(report.trace));
    std::string lines;
    for (std::string_view rest = report.trace; !rest.empty();)
        lines += fmt::format("{} {}\n", name, take_line(rest));
    return lines;
}

/// Returns what is wrong with the case; empty if nothing is.
std::string play_case(Case& played, const RunOptions& options, std::string& stories) {
    std::vector<Report> reports;
    bool is_known_to_fail = false;
    for (const auto& variant : played.variants()) {
        auto scenario = read_scenario(variant.text);
        scenario.play.is_traced = options.traces != Traces::none;
        is_known_to_fail = scenario.is_known_to_fail;
        reports.push_back(simulate(scenario, options.tells_stories));
        stories += trace_of(
            fmt::format("{}:{}:{}", played.file.filename().string(), played.line, reports.size()),
            reports.back(), options.traces);
        if (options.tells_stories)
            stories +=
                fmt::format("{}\n{}\n\n", text_of(scenario), fmt::join(reports.back().story, "\n"));
    }
    const auto result = played.result_of(reports);
    const auto difference =
        lines_only_in(played.expected, result, '-') + lines_only_in(result, played.expected, '+');
    if (options.rewrites) played.expected = result;
    const bool fails = any_of(reports, [](const Report& one) { return !one.mistakes.empty(); });
    if (fails && !is_known_to_fail)
        return "the judge finds a mistake\n" + lines_only_in(result, "", ' ');
    if (!fails && is_known_to_fail) return "it does not fail. Remove the line known-to-fail\n";
    return options.rewrites || difference.empty() ? "" : "expected (-), but got (+)\n" + difference;
}

long cpu_seconds() { return std::clock() / CLOCKS_PER_SEC; }

/// `change` turns on what looks for mistakes instead.
bool play_without_judge(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                        std::ostream& out, void (*change)(Scenario::Play&)) {
    std::mutex output;
    const auto failed = count_failures(count, options, [&](std::size_t i) {
        auto scenario = draw_scenario(first + i);
        scenario.play.is_judged = scenario.play.is_replayed = false;
        change(scenario.play);
        const auto report = simulate(scenario);
        const std::lock_guard lock(output);
        if (!report.mistakes.empty())
            out << fmt::format("seed {}: {}\n", first + i, report.mistakes.front()) << std::flush;
        return report.mistakes.empty();
    });
    out << fmt::format("{} of {} seeds had a mistake. They took {} s of CPU time.\n", failed, count,
                       cpu_seconds());
    return failed == 0;
}

}  // namespace

bool play_cases(std::vector<Case> cases, const RunOptions& options, std::ostream& out) {
    std::mutex output;
    const auto failed = count_failures(cases.size(), options, [&](std::size_t i) {
        std::string stories;
        std::string wrong;
        try {
            wrong = play_case(cases[i], options, stories);
        } catch (const std::runtime_error& error) {
            wrong = fmt::format("{}\n", error.what());
        }
        const std::lock_guard lock(output);
        out << stories;
        if (!wrong.empty())
            out << fmt::format("{}:{}: {}", cases[i].file.string(), cases[i].line, wrong)
                << std::flush;
        return wrong.empty();
    });
    if (options.rewrites) write_cases(cases);
    out << fmt::format("{} of {} scenarios failed. They took {} s of CPU time.\n", failed,
                       cases.size(), cpu_seconds());
    return failed == 0 && !cases.empty();
}

bool play_seeds(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                std::ostream& out) {
    std::mutex output;
    Tally tally;
    const auto failed = count_failures(count, options, [&](std::size_t i) {
        // Through its text, so that the printed scenario is the one that was played.
        auto scenario = read_scenario(text_of(draw_scenario(first + i)));
        scenario.play.is_traced = options.traces != Traces::none;
        const auto report = simulate(scenario);
        const std::lock_guard lock(output);
        tally.add(report.tally);
        out << trace_of(std::to_string(first + i), report, options.traces);
        for (const auto& mistake : report.mistakes)
            out << fmt::format("seed {}: {}\n", first + i, mistake) << std::flush;
        return report.mistakes.empty();
    });
    if (failed > 0 && options.stops_at_failure) return false;
    tally.print(out);
    const bool has_demanded_all = count < seeds_of_a_round || tally.has_demanded_all(out);
    const bool keeps_shares = count < seeds_of_a_round || tally.keeps_shares(out);
    out << fmt::format(
        "\n{} of {} seeds had a mistake. {} simulated hours took {} s of CPU time.\n", failed,
        count, tally.played / 1h, cpu_seconds());
    // Other seeds have another number of mistakes by chance: two standard deviations are accepted.
    const double usual = options.usual_percent / 100 * static_cast<double>(count);
    const auto most = static_cast<std::size_t>(usual + 2 * std::sqrt(usual));
    if (usual > 0)
        out << fmt::format("At the rate of the last release, {:.0f} would. More than {} fail.\n",
                           usual, most);
    return failed <= most && has_demanded_all && keeps_shares;
}

bool play_with_secrets(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                       std::ostream& out) {
    // The changed answers are no faults of the model.
    return play_without_judge(first, count, options, out, [](Scenario::Play& play) {
        play.secrets = play.timing;
        play.until = 3min;
    });
}

bool play_with_other_holds(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                           std::ostream& out) {
    return play_without_judge(first, count, options, out,
                              [](Scenario::Play& play) { play.has_other_holds = true; });
}

bool play_odd_answers(const RunOptions& options, std::ostream& out) {
    std::mutex output;
    const auto scenarios = odd_scenarios();
    const auto failed = count_failures(scenarios.size(), options, [&](std::size_t i) {
        const auto mistake = play(scenarios[i]);
        const std::lock_guard lock(output);
        if (!mistake.empty())
            out << fmt::format("# {}\n{}\n", mistake, scenarios[i].text) << std::flush;
        return mistake.empty();
    });
    out << fmt::format("{} of {} scenarios failed. They took {} s of CPU time.\n", failed,
                       scenarios.size(), cpu_seconds());
    return failed == 0;
}

bool play_first_starts(std::uint64_t first, std::uint64_t count, const RunOptions& options,
                       std::ostream& out) {
    std::mutex output;
    std::size_t files = 0;
    const auto failed = count_failures(count, options, [&](std::size_t i) {
        const auto [has_file, mistake, story] = play_first_start(first + i);
        const std::lock_guard lock(output);
        files += has_file ? 1 : 0;
        if (options.tells_stories) out << fmt::format("# seed {}\n{}", first + i, story);
        if (!mistake.empty()) out << fmt::format("seed {}: {}\n", first + i, mistake) << std::flush;
        return mistake.empty();
    });
    out << fmt::format("{} of {} seeds had a mistake. {} got a file. They took {} s of CPU time.\n",
                       failed, count, files, cpu_seconds());
    return failed == 0;
}

}  // namespace druidwatch::simulation
