#include <map>
#include <optional>
#include <random>

#include "base/masking.hpp"
#include "base/result.hpp"
#include "base/shared_list.hpp"
#include "support/catch.hpp"
#include "support/secret_forms.hpp"

namespace test_masking {

using namespace druidwatch;

struct Texts {
    std::optional<std::string> one;
    SharedList<std::string> list;
    std::map<std::string, std::vector<Failure>> map;
};
BOOST_DESCRIBE_STRUCT(Texts, (), (one, list, map))

TEST_CASE("only the secret is masked") {
    const auto [text, expected] = GENERATE(table<std::string, std::string>({
        {"jdbc:postgresql://db/druid?user=u&password=a b&ssl=true",
         "jdbc:postgresql://db/druid?user=u&password=***&ssl=true"},
        {"at mysql://druid:a/b@c@db:3306/druid now", "at mysql://druid:***@db:3306/druid now"},
        {"{password=a, user=druid}", "{password=***, user=druid}"},
        {R"({"Secret":"a\"b","host":"h1"})", R"({"Secret":"***","host":"h1"})"},
        {R"({"password":{"type":"default","password":"a"}})",
         R"({"password":{"type":"default","password":"***"}})"},
        {R"(required username="u" password="a";)", R"(required username="u" password="***";)"},
        {"Authorization: Basic dTpw failed", "Authorization: Basic *** failed"},
        {R"(cut off: "password":"a)", R"(cut off: "password":"***)"},
    }));
    CHECK(masked(text) == expected);
}

TEST_CASE("a text without a secret stays as it is") {
    for (const std::string text :
         {R"(FATAL: password authentication failed for user "druid")",
          "Access denied for user 'druid'@'10.0.0.5' (using password: YES)",
          "Unexpected token: FROM", "Unrecognized token 'x'", "Duplicate key[events]",
          "url[http://h1:8083/druid/v2/] timed out", "monkey:8083 refuses",
          "a bearer token is missing", "http://[::1]:8083 and a@b", "http://h1:8083 refuses a@b",
          "größe = данные"})
        CHECK(masked(text) == text);
}

TEST_CASE("any secret is masked in each form, wherever it stands") {
    std::mt19937 random(1);
    const auto some_of = [&](std::string_view characters, std::size_t most) {
        std::string text(random() % (most + 1), ' ');
        for (auto& c : text) c = characters[random() % characters.size()];
        return text;
    };
    constexpr std::string_view of_secrets = "abcXYZ0189+/_-.!#$%^()~:?";
    constexpr std::string_view around = "ab1 \n.,;()";
    for (int i = 0; i < 5000; ++i) {
        const auto form = test::secret_forms[random() % test::secret_forms.size()];
        const auto secret = "Q" + some_of(of_secrets, 12) + "hunter2hunter2hunter2";
        const auto text =
            some_of(around, 20) + ' ' + test::in_form(form, secret) + ' ' + some_of(around, 20);
        const auto clean = masked(text);
        CAPTURE(text, clean);
        REQUIRE_FALSE((clean.contains("hunter") || clean.contains('Q')));
        REQUIRE(masked(clean) == clean);
    }
}

TEST_CASE("each text of a value is masked") {
    Result<Texts> texts =
        Texts{"token=a", {"h1:8083", "token=b"}, {{"token=c", {{.answer = "token=d"}}}}};
    mask_texts(texts);
    CHECK(texts->one == "token=***");
    CHECK(texts->list == SharedList<std::string>{"h1:8083", "token=***"});
    CHECK(texts->map.at("token=***").front().answer == "token=***");
    texts = std::unexpected(Failure{.answer = "token=e"});
    mask_texts(texts);
    CHECK(texts.error().answer == "token=***");
}

}  // namespace test_masking
