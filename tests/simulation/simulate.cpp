#include <atomic>
#include <fstream>
#include <iostream>
#include <mutex>
#include <thread>

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include "simulation/promises.hpp"
#include "simulation/story.hpp"
#include "simulation/visitors.hpp"

// Simulates a cluster in which things fail, one story for each seed, and shows the agent's
// mistakes.

namespace {

namespace options = boost::program_options;
using namespace druidwatch;
using namespace druidwatch::simulation;

using Seeds = std::vector<std::uint64_t>;

/// Reads lines such as:
///
///     9698 a reload forgot that Druid's address had led to the primary
Seeds mended_seeds() {
    std::ifstream file(DRUIDWATCH_SOURCES "/tests/simulation/mended_seeds.txt");
    if (!file) throw std::runtime_error("mended_seeds.txt can't be read");
    Seeds seeds;
    for (std::string line; std::getline(file, line);) seeds.push_back(std::stoull(line));
    return seeds;
}

/// Prints each mistake. Returns how many seeds had one.
std::uint64_t play(const Seeds& seeds, unsigned jobs, std::uint64_t most_failed, Tally& tally) {
    std::atomic<std::size_t> next{0};
    std::atomic<std::uint64_t> failed{0};
    std::mutex output;
    const auto work = [&] {
        for (auto i = next++; i < seeds.size() && failed < most_failed; i = next++) {
            const auto seed = seeds[i];
            const auto report = simulate(seed);
            const std::lock_guard lock(output);
            tally.add(report.tally);
            if (report.mistakes.empty()) continue;
            ++failed;
            std::cout << fmt::format("seed {}: {}\n", seed, report.mistakes.front()) << std::flush;
        }
    };
    std::vector<std::jthread> threads;
    for (unsigned i = 0; i < jobs; ++i) threads.emplace_back(work);
    threads.clear();
    return failed;
}

}  // namespace

int main(int argc, char** argv) {
    std::uint64_t first = 1;
    std::uint64_t seeds = 0;
    std::uint64_t story = 0;
    unsigned jobs = 0;
    const auto cores = std::max(1U, std::thread::hardware_concurrency());
    options::options_description known("Simulates a cluster in which things fail");
    known.add_options()("help", "show this")  //
        ("seeds", options::value(&seeds)->default_value(seeds_of_a_round),
         "how many stories to play")                                                       //
        ("first", options::value(&first)->default_value(1), "the first seed")              //
        ("jobs", options::value(&jobs)->default_value(cores), "how many to play at once")  //
        ("mended", "first play the seeds that once had a mistake")                         //
        ("fail-fast", "stop at the first mistake")                                         //
        ("promises", "check the promised times of alerts")                                 //
        ("visitors", "count what /probe and ok-to-stop cost Druid")                        //
        ("story", options::value(&story), "tell all that happens in the story of this seed");
    options::variables_map given;
    try {
        options::store(options::parse_command_line(argc, argv, known), given);
        options::notify(given);
    } catch (const options::error& error) {
        std::cerr << error.what() << '\n' << known;
        return 2;
    }
    if (given.contains("help")) {
        std::cout << known;
        return 0;
    }
    if (given.contains("promises"))
        return check_promises(std::cout) && are_allowances_documented(std::cout) ? 0 : 1;
    if (given.contains("visitors")) return check_visitors(std::cout) ? 0 : 1;
    if (given.contains("story")) {
        const auto report = simulate(story, true);
        for (const auto& line : report.story) std::cout << line << '\n';
        return report.mistakes.empty() ? 0 : 1;
    }
    auto all = given.contains("mended") ? mended_seeds() : Seeds();
    for (auto seed = first; seed < first + seeds; ++seed) all.push_back(seed);
    Tally tally;
    const auto failed =
        play(all, std::max(1U, jobs), given.contains("fail-fast") ? 1 : all.size(), tally);
    if (failed > 0 && given.contains("fail-fast")) return 1;
    tally.print(std::cout);
    const bool has_all = seeds < seeds_of_a_round || tally.has_demanded_all(std::cout);
    std::cout << fmt::format(
        "\n{} of {} seeds had a mistake. {} simulated hours took {} s of CPU time.\n", failed,
        all.size(), tally.played / 1h, std::clock() / CLOCKS_PER_SEC);
    return failed == 0 && has_all ? 0 : 1;
}
