#include "config/yaml/document.hpp"
#include "support/catch.hpp"

namespace test_document {

using namespace druidwatch::config;

namespace {

SyntaxError error_in(std::string_view text) {
    const auto document = parse_yaml(text);
    REQUIRE(!document);
    return document.error();
}

}  // namespace

TEST_CASE("every value knows its line and column") {
    const auto document = parse_yaml("a: 1\nb:\n  - x\n  - {c: d}\n");
    REQUIRE(document);
    CHECK(document->entries[1].place == Place{2, 1});
    const auto& items = document->find("b")->items;
    CHECK(items[0].place == Place{3, 5});
    CHECK(items[1].find("c")->place == Place{4, 9});
}

TEST_CASE("a scalar stays text, and an empty one is null") {
    const auto document = parse_yaml("{a: no, b: 017, c: ~, d: '', e: null, f: 'null'}");
    REQUIRE(document);
    CHECK(document->find("a")->text == "no");
    CHECK(document->find("b")->text == "017");
    CHECK(document->find("c")->kind == Value::Kind::null);
    CHECK(document->find("d")->kind == Value::Kind::scalar);
    CHECK(document->find("e")->kind == Value::Kind::null);
    CHECK(document->find("f")->text == "null");
}

TEST_CASE("a key that is there twice is kept twice") {
    const auto document = parse_yaml("a: 1\na: 2\n");
    REQUIRE(document);
    CHECK(document->entries.size() == 2);
    CHECK(document->find("a")->text == "1");
}

TEST_CASE("an empty document is null") {
    CHECK(parse_yaml("")->kind == Value::Kind::null);
    CHECK(parse_yaml("# only a comment\n")->kind == Value::Kind::null);
    CHECK(parse_yaml("---\n")->kind == Value::Kind::null);
}

TEST_CASE("an alias stands for its value") {
    const auto document = parse_yaml("a: &x {ca: 1}\nb: *x\n");
    REQUIRE(document);
    CHECK(document->find("b")->find("ca")->text == "1");
}

TEST_CASE("a merge key adds the entries that the map does not have") {
    const auto document = parse_yaml(
        "a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\n"
        "one: {x: 3, <<: *a}\nseveral: {<<: [*a, *b]}\nwritten: {<<: {x: 4}}\n");
    REQUIRE(document);
    const auto* one = document->find("one");
    CHECK(one->entries.size() == 2);
    CHECK(one->find("x")->text == "3");
    REQUIRE(one->find("y"));
    CHECK(one->find("y")->text == "1");
    const auto* several = document->find("several");
    CHECK(several->entries.size() == 3);
    CHECK(several->find("y")->text == "1");
    CHECK(several->find("z")->text == "2");
    CHECK(document->find("written")->find("x")->text == "4");
}

TEST_CASE("a merge key needs a map") {
    const auto error = error_in("a: &a [1]\nb:\n  <<: *a\n");
    CHECK(error.message == "expected a map after `<<`, found a single value");
    CHECK(error_in("b:\n  <<: text\n").place == Place{2, 7});
}

TEST_CASE("text in a Windows code page is refused, except in comments") {
    const auto error = error_in("a: 1\nb: M\xfcnchen\n");
    CHECK(error.place == Place{2, 4});
    CHECK(error.message == "text that is not UTF-8");
    CHECK(error.remedy == "save the file as UTF-8");
    CHECK(parse_yaml("a: M\xc3\xbcnchen\n")->find("a")->text == "M\xc3\xbcnchen");
    CHECK(parse_yaml("a: 1  # M\xfcnchen\n")->find("a")->text == "1");
}

TEST_CASE("aliases that multiply are stopped before they are written out") {
    std::string text = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n";
    for (int i = 1; i < 10; ++i) {
        const auto now = std::to_string(i);
        const auto before = "*a" + std::to_string(i - 1);
        text += "a" + now + ": &a" + now + " [" + before;
        for (int repeat = 1; repeat < 10; ++repeat) text += ", " + before;
        text += "]\n";
    }
    const auto error = error_in(text);
    CHECK(error.message ==
          "the file has more than 100000 values, if each alias is replaced by its value");
    // At an alias, not at the list around it, which begins in column 9.
    CHECK(error.place.line == 5);
    CHECK(error.place.column > 9);
}

TEST_CASE("an alias can't be inside its own value, and needs an anchor") {
    CHECK(error_in("a: &x [1, *x]\n").place == Place{1, 11});
    CHECK(error_in("a: *nobody\n").message.find("not valid YAML") != std::string::npos);
}

TEST_CASE("documents that are too deep or too large are refused") {
    CHECK(error_in(std::string(100'000, '[')).message.find("levels deep") != std::string::npos);
    CHECK(error_in(std::string(max_text_bytes + 1, 'a')).message == "larger than 1 MiB");
}

TEST_CASE("broken YAML is an error with its place") {
    const auto error = error_in("a: 1\nb: [1, 2\nc: 3\n");
    CHECK(error.message.find("not valid YAML: ") == 0);
    CHECK(error.place.line == 3);
    CHECK(error_in("a: 1\n\tb: 2\n").place.line == 2);
    CHECK(error_in("a: b: c\n").place == Place{1, 5});
    CHECK(error_in("? [a]\n: b\n").message == "expected a key, found a list");
}

TEST_CASE("a second document and invisible characters are refused") {
    CHECK(error_in("a: 1\n---\nb: 2\n").place == Place{3, 1});
    CHECK(error_in("a: 1\nb: \x04 2\n").place == Place{2, 4});
    CHECK(error_in(std::string_view("a: \0", 4)).message == "a control character (byte 0x00)");
}

TEST_CASE("written YAML is read as the same values") {
    const auto text =
        "a: 'x: y'\nb: ['[::1]:1', '', 'null', '# c', \"two\\nlines\", ' s ']\nc: {}\nd: ~\n";
    const auto document = parse_yaml(text);
    REQUIRE(document);
    const auto again = parse_yaml(to_yaml(*document));
    REQUIRE(again);
    CHECK(to_yaml(*again) == to_yaml(*document));
    CHECK(again->find("a")->text == "x: y");
    CHECK(again->find("b")->items[2].kind == Value::Kind::scalar);
    CHECK(again->find("b")->items[4].text == "two\nlines");
    CHECK(again->find("c")->kind == Value::Kind::map);
    CHECK(again->find("d")->kind == Value::Kind::null);
}

TEST_CASE("characters that look like spaces have their own error") {
    const auto message = [](std::string_view text) {
        const auto read = parse_yaml(text);
        return read ? std::string() : read.error().message;
    };
    CHECK(message("clusters:\n\t- name: a\n").contains("tab"));
    CHECK(message("a:\n  b: 1\n \xc2\xa0"
                  "c: 2\n")
              .contains("no-break space"));
    CHECK(message("a:\u00a0\n  b: 1\n").contains("no-break space"));
    CHECK(message("```yaml\na: b\n```\n").contains("Markdown"));
    CHECK(message("a: host=pg1\u2009port=5432\n") == "a thin space in this text");
    CHECK(message("a: host=pg1\u202fport=5432\n") == "a narrow no-break space in this text");
    CHECK(message("a: \u201cdruid\u201d\n") == "a curly quote in this text");
    CHECK(message("a: \u2018druid\u2019\n") == "a curly quote in this text");
    CHECK(message("a: /home/o\u2019brien\n").empty());  // an apostrophe
    CHECK(message(std::string_view("\xff\xfe"
                                   "a\0:\0",
                                   6))
              .contains("a control character"));
}

TEST_CASE("a tag of another program is refused, because it means another text") {
    const auto error = error_in("a: 1\nb: !vault \"6638\"\n");
    CHECK(error.place.line == 2);
    CHECK(error.message == "druidwatch does not know `!vault`");
    CHECK(error_in("a: !env NAME\n").message.contains("`!env`"));
    CHECK(error_in("a: !include [b]\n").message.contains("`!include`"));
    CHECK(error_in("a: !x {b: c}\n").message.contains("`!x`"));
    CHECK(parse_yaml("a: !!str 1\n")->find("a")->text == "1");
    CHECK(parse_yaml("a: 'quoted'\n")->find("a")->text == "quoted");
}

TEST_CASE("a text of several lines does not end with a line end") {
    const auto document = parse_yaml("a: |\n  monitor\nb: >\n  one,\n  two\nc: |\n  x\n  y\n\n");
    REQUIRE(document);
    CHECK(document->find("a")->text == "monitor");
    CHECK(document->find("b")->text == "one, two");
    CHECK(document->find("c")->text == "x\ny");
    CHECK(parse_yaml("a: |\n\n")->find("a")->text.empty());
}

TEST_CASE("a missing space is an error at its place") {
    const auto missing = error_in("clusters:\n  - name:production\n\n    druid: {}\n");
    CHECK(missing.place == Place{2, 5});
    CHECK(missing.message == "no space after `name:`");
    CHECK(missing.remedy == "write a space after the colon");
    CHECK(error_in("druid:\n  discovery:static\n  brokers: []\n").place == Place{2, 3});
    for (const auto* in_braces : {"- {a: 1, name:production, b: 2}", "- {a: 1, name:{b: 2}}",
                                  "- {a: 1, name:[b, c]}", "- {a: 1, name:$2y$10$x}"}) {
        const auto error = error_in(in_braces);
        CHECK(error.place == Place{1, 10});
        CHECK(error.message == "no space after `name:`");
    }
    CHECK(parse_yaml("{a: [http://b:1, b:1], c: {}}"));
    CHECK(error_in("a: 1\npassword_file: env: NAME\n").remedy == "write env:NAME without a space");
    CHECK(error_in("a: >\n  see:that\nb: 1\nc: [\n").message.starts_with("not valid YAML"));
}

TEST_CASE("a missing colon is an error at its place") {
    const std::string rest = "\n    zookeeper:\n      ensemble: [zk1:2181]\n";
    struct Slip {
        std::string text;
        Place place;
        std::string message;
        std::string remedy;
    };
    for (const auto& [text, place, message, remedy] : std::vector<Slip>{
             {"clusters:\n  - name: production\n    zookeeper\n      ensemble: [zk1:2181]\n",
              {3, 5},
              "no colon after `zookeeper`",
              "write `zookeeper:`"},
             {"clusters\n  - name: production" + rest,
              {1, 1},
              "no colon after `clusters`",
              "write `clusters:`"},
             {"clusters  # all\n  - name: production" + rest,
              {1, 1},
              "no colon after `clusters`",
              "write `clusters:`"},
             {"clusters:\n  - name production" + rest,
              {2, 5},
              "no colon after `name`",
              "write `name:`"},
             {"clusters:\n  - name: production\n    zookeeper  # of: three\n    druid: {}\n",
              {3, 5},
              "no colon after `zookeeper`",
              "write `zookeeper:`"},
             {"clusters:\n  - name production  # x\n    druid: {}\n",
              {2, 5},
              "no colon after `name`",
              "write `name:`"},
             {"clusters:\n  \u2013 name: production" + rest,
              {2, 3},
              "a long dash",
              "replace it with -"},
             {"clusters:\n  - name\uff1aproduction" + rest,
              {2, 9},
              "a wide colon",
              "replace it with a normal colon and a space"},
             {"druid:\n  brokers\n    - http://b1:1\n    - http://b2:1\n  routers: []\n",
              {2, 3},
              "no colon after `brokers`",
              "write `brokers:`"}}) {
        CAPTURE(text);
        const auto error = error_in(text);
        CHECK(error.place == place);
        CHECK(error.message == message);
        CHECK(error.remedy == remedy);
    }
    // The indentation is wrong, not a colon.
    CHECK(error_in("a: 1\n  b: 2\n").message.starts_with("not valid YAML"));
}

TEST_CASE("an IPv6 address needs quotes") {
    const auto reported = [](const std::string& text, Place place, const std::string& remedy) {
        CAPTURE(text);
        const auto error = error_in(text);
        CHECK(error.place == place);
        CHECK(error.message == "an IPv6 address without quotes");
        CHECK(error.remedy == "write it in quotes: " + remedy);
    };
    reported("ensemble: [[fd00::5]:2181]\n", {1, 12}, "\"[fd00::5]:2181\"");
    reported("ensemble: [zk1:2181, [fd00::5]:2181, zk2:2181]\n", {1, 22}, "\"[fd00::5]:2181\"");
    reported("ensemble:\n  - [fd00::5]:2181\n  - [fd00::6]:2181\n", {2, 5}, "\"[fd00::5]:2181\"");
    reported("brokers: [http://[fd00::5]:8082/b]\n", {1, 11}, "\"http://[fd00::5]:8082/b\"");
    CHECK(!error_in("brokers: [http://u:hunter2@[fd00::5]:8082]\n").remedy.contains("hunter2"));
    CHECK(parse_yaml("ensemble: [\"[fd00::5]:2181\"]\n"));
}

TEST_CASE("lines may end with CR only") {
    const auto document = parse_yaml("# a comment\ra: b\rc: d\r");
    REQUIRE(document);
    REQUIRE(document->find("c"));
    CHECK(document->find("c")->text == "d");
}

}  // namespace test_document
