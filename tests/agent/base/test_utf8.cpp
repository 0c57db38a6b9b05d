#include "base/utf8.hpp"
#include "support/catch.hpp"

namespace test_utf8 {

using namespace druidwatch;

TEST_CASE("text that is UTF-8 stays as it is") {
    for (const std::string text : {"", "zk1:2181", "Gerät \xe2\x99\x9b \xf0\x9f\x90\x89"}) {
        CHECK(is_utf8(text));
        CHECK(as_utf8(text) == text);
    }
}

TEST_CASE("each byte that is not UTF-8 is replaced, and the letters beside it stay") {
    for (const auto& [text, clean] :
         {std::pair<std::string, std::string>{"Ger\xe4t", "Ger\ufffdt"},  // a Windows code page
          {"\"cut \xe2\x99\"", "\"cut \ufffd\ufffd\""},                   // a letter that was cut
          {"\xff", "\ufffd"},
          {"\xc0\xaf", "\ufffd\ufffd"},               // longer than it has to be
          {"\xed\xa0\x80", "\ufffd\ufffd\ufffd"}}) {  // half of a pair of UTF-16
        CHECK(!is_utf8(text));
        CHECK(as_utf8(text) == clean);
    }
}

TEST_CASE("a text can neither control a terminal nor change the direction of writing") {
    CHECK(druidwatch::without_control_characters("a\x1b[2J\nb\u009bc\u202ed\u202c\x9b\u00e4") ==
          "a [2J b c d \ufffd\u00e4");
}

}  // namespace test_utf8
