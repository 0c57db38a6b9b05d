#include <iostream>
#include <thread>

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include "simulation/new_names.hpp"
#include "simulation/promises.hpp"
#include "simulation/runs.hpp"
#include "simulation/scenario/faults.hpp"
#include "simulation/scenario/seeds.hpp"
#include "simulation/story.hpp"
#include "simulation/visitors.hpp"

// Simulates a cluster in which things fail, and shows the agent's mistakes. A scenario comes from a
// file, or a seed draws it.

namespace {

namespace options = boost::program_options;
using namespace druidwatch;
using namespace druidwatch::simulation;

options::options_description flags() {
    const auto number = [](std::uint64_t usual) {
        return options::value<std::uint64_t>()->default_value(usual);
    };
    options::options_description known(
        "Usage: simulate [FLAG...] [FILE or FOLDER...]\n"
        "Plays the scenarios in the files. Without a file, plays those that seeds draw");
    known.add_options()("help", "show this")                                                //
        ("rewrite", "write what came into the files, as their expected part")               //
        ("verbose", "tell all that happens in each scenario")                               //
        ("faults", "list the faults that a scenario can have")                              //
        ("seeds", number(seeds_of_a_round), "how many seeds to play")                       //
        ("trace", "print each change of a verdict, alert, part or chat")                    //
        ("checksums", "print a checksum of each trace, to compare two builds")              //
        ("first", number(1), "the first seed")                                              //
        ("print", options::value<std::uint64_t>(), "print the scenario of this seed")       //
        ("story", options::value<std::uint64_t>(), "tell all that happens with this seed")  //
        ("jobs", number(std::max(1U, std::thread::hardware_concurrency())),
         "how many to play at once")  //
        ("usual-percent", options::value<double>()->default_value(0),
         "accept mistakes in this share of the seeds")                             //
        ("fail-fast", "stop at the first failure")                                 //
        ("promises", "check the promised times of alerts")                         //
        ("discover", "let the seeds draw healthy clusters for `discover`")         //
        ("secrets", "put secrets into the answers of the seeds' servers")          //
        ("other-holds", "check that holds and flap damping change no verdict")     //
        ("odd-answers", "let Druid fail each request of the agent alone")          //
        ("new-names", "check that memory levels off while names change for days")  //
        ("visitors", "count what /probe and ok-to-stop cost Druid");
    return known;
}

void print_faults() {
    std::cout << fmt::format("{:25}{:14}{}\n", "fault", "takes", "meaning");
    for (const auto& fault : faults())
        std::cout << fmt::format("{:25}{:14}{}\n", fault.verb, fault.of, fault.meaning);
}

/// Returns whether all is right.
bool run(const options::variables_map& given) {
    const auto number = [&](const char* flag) { return given[flag].as<std::uint64_t>(); };
    const RunOptions run_options{.jobs = std::max(1U, static_cast<unsigned>(number("jobs"))),
                                 .stops_at_failure = given.contains("fail-fast"),
                                 .rewrites = given.contains("rewrite"),
                                 .tells_stories = given.contains("verbose"),
                                 .traces = given.contains("trace")       ? Traces::whole
                                           : given.contains("checksums") ? Traces::checksums
                                                                         : Traces::none,
                                 .usual_percent = given["usual-percent"].as<double>()};
    if (given.contains("promises")) return check_promises(std::cout);
    if (given.contains("discover"))
        return play_first_starts(number("first"), number("seeds"), run_options, std::cout);
    if (given.contains("secrets"))
        return play_with_secrets(number("first"), number("seeds"), run_options, std::cout);
    if (given.contains("other-holds"))
        return play_with_other_holds(number("first"), number("seeds"), run_options, std::cout);
    if (given.contains("odd-answers")) return play_odd_answers(run_options, std::cout);
    if (given.contains("new-names")) return check_new_names(std::cout);
    if (given.contains("visitors")) return check_visitors(std::cout);
    if (given.contains("print") || given.contains("story")) {
        const bool tells_story = given.contains("story");
        const auto scenario = draw_scenario(number(tells_story ? "story" : "print"));
        const auto report = simulate(scenario, tells_story);
        std::cout << text_of(scenario) << "----\n";
        if (!tells_story) std::cout << Case{}.result_of({report});
        if (tells_story) std::cout << fmt::format("{}\n", fmt::join(report.story, "\n"));
        return report.mistakes.empty();
    }
    if (!given.contains("file")) {
        if (run_options.rewrites) throw std::runtime_error("--rewrite needs a file or a folder");
        return play_seeds(number("first"), number("seeds"), run_options, std::cout);
    }
    std::vector<Case> cases;
    for (const auto& path : given["file"].as<std::vector<std::string>>())
        std::ranges::move(read_cases(path), std::back_inserter(cases));
    return play_cases(std::move(cases), run_options, std::cout);
}

}  // namespace

int main(int argc, char** argv) try {
    auto known = flags();
    known.add_options()("file", options::value<std::vector<std::string>>());
    options::variables_map given;
    options::store(options::command_line_parser(argc, argv)
                       .options(known)
                       .positional(options::positional_options_description().add("file", -1))
                       .run(),
                   given);
    if (given.contains("help")) {
        std::cout << flags();
    } else if (given.contains("faults")) {
        print_faults();
    } else if (!run(given)) {
        return 1;
    }
    return 0;
} catch (const std::exception& error) {
    std::cerr << "simulate: " << error.what() << '\n';
    return 2;
}
