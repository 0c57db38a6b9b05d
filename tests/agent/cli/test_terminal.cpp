#include "cli/terminal.hpp"
#include "support/catch.hpp"

namespace test_terminal {

using namespace druidwatch::cli;

TEST_CASE("a text is wrapped between words, behind an indent") {
    CHECK(wrapped("one two three", 0, 7) == "one two\nthree");
    CHECK(wrapped("one two three", 2, 9) == "one two\n  three");
    CHECK(wrapped("one two three", 2, 0) == "one two three");
    CHECK(wrapped("unbreakable", 0, 4) == "unbreakable");
}

TEST_CASE("a character is a column, however many bytes it has") {
    CHECK(width_of("● up") == 4);
    CHECK(shortened("● standby", 4) == "● s…");
    CHECK(shortened("● up", 4) == "● up");
    CHECK(shortened("up", 0).empty());
    CHECK(without_middle("druid-broker-7:8082", 10) == "drui…:8082");
    CHECK(without_middle("größer", 5) == "gr…er");
    CHECK(without_middle("zk1:2181", 8) == "zk1:2181");
    CHECK(without_middle("up", 0).empty());
}

}  // namespace test_terminal
