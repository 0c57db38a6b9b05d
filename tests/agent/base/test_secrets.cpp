#include "base/secrets.hpp"
#include "support/catch.hpp"

namespace test_secrets {

TEST_CASE("a quoted secret is removed in each of its forms") {
    const auto without = [](std::string text, std::string_view secret) {
        druidwatch::remove_secret(text, secret);
        return text;
    };
    const auto* secret = R"(correct-horse"battery/9)";
    CHECK(without(R"(a correct-horse"battery/9 b correct-horse"battery/9)", secret) ==
          "a *** b ***");
    CHECK(without(R"({"got":"correct-horse\"battery/9"})", secret) == R"({"got":"***"})");
    CHECK(without("?p=correct-horse%22battery%2F9", secret) == "?p=***");
    CHECK(without(R"(got correct-horse"ba...)", secret) == "got ***...");
    CHECK(without("pass: wrong password", "pass") == "***: wrong password");
}

}  // namespace test_secrets
