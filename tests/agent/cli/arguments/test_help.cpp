#include <ranges>

#include "cli/arguments/help.hpp"
#include "cli/arguments/options.hpp"
#include "support/catch.hpp"

namespace test_help {

using namespace druidwatch::cli;

TEST_CASE("the help lists every command, and the commands list every flag") {
    auto help = help_text();
    CHECK_FALSE(help.contains("--config.file"));
    for (const auto& command : named_commands()) {
        CAPTURE(command.name);
        CHECK(help.find("\n  " + std::string(command.name) + " ") != std::string::npos);
    }
    for (const auto& command : named_commands()) help += help_text(command.command);
    for (const auto& flag : all_flags()) {
        CAPTURE(flag.name);
        CHECK(help.find("--" + std::string(flag.name)) != std::string::npos);
    }
}

TEST_CASE("the help of a command has only its own flags") {
    const auto help = help_text(Command::status);
    CHECK(help.find("Usage: druidwatch status [FLAGS]\n") != std::string::npos);
    CHECK(help.find("Exit status: 0 ") != std::string::npos);
    CHECK(help.find("--watch") != std::string::npos);
    CHECK(help.find("--config.file") == std::string::npos);
}

TEST_CASE("the help of each command has an example that the command takes") {
    for (const auto& command : named_commands()) {
        CAPTURE(command.name);
        std::vector<std::string> words{std::string(command.name)};
        for (const auto word : std::views::split(command.example, ' '))
            words.emplace_back(word.begin(), word.end());
        CHECK(parse_options(words).has_value());
        CHECK(help_text(command.command).contains("Example: druidwatch " + words.front()));
    }
}

TEST_CASE("no flag in the help of a command speaks of another command") {
    for (const auto& command : named_commands()) {
        for (const auto& flag : flags_of(command.command)) {
            CAPTURE(command.name, flag.help);
            for (const auto* other : {"`", "ok-to-stop", "test-alert", "drill", "replay"})
                CHECK(!flag.help.contains(other));
        }
    }
}

TEST_CASE("no line of the help is wider than 100 columns") {
    auto help = help_text();
    for (const auto& command : named_commands()) help += help_text(command.command);
    std::size_t begin = 0;
    for (auto end = help.find('\n'); end != help.npos; end = help.find('\n', begin)) {
        CAPTURE(help.substr(begin, end - begin));
        CHECK(end - begin <= 100);
        begin = end + 1;
    }
}

}  // namespace test_help
