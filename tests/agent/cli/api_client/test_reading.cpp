#include "cli/api_client/reading.hpp"
#include "support/catch.hpp"

namespace test_reading {

using namespace druidwatch::cli;

TEST_CASE("if an answer has an error, only that error is shown") {
    CHECK(error_in(R"({"error": "the recording begins at noon", "routes": []})") ==
          "the recording begins at noon");
    for (const auto* other : {"", "<html>", "[]", "{}", R"({"error": 1})"}) {
        CHECK(error_in(other) == other);
    }
}

}  // namespace test_reading
