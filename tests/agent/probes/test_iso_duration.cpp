#include "agent/probes/mutations.hpp"
#include "base/iso_duration.hpp"
#include "support/catch.hpp"

namespace test_iso_duration {

using namespace druidwatch;
using namespace druidwatch::probes;

TEST_CASE("durations are read as Druid and its configuration write them") {
    CHECK(parse_iso_duration("PT5S") == 5s);
    CHECK(parse_iso_duration("PT1800S") == 30min);
    CHECK(parse_iso_duration("PT0.500S") == 500ms);
    CHECK(parse_iso_duration("PT1H30M") == 90min);
    CHECK(parse_iso_duration("P1D") == 24h);
    CHECK(parse_iso_duration("P2WT1S") == 24h * 14 + 1s);
    CHECK(parse_iso_duration("PT0S") == 0ms);
}

TEST_CASE("other texts, years, months and endless durations are not read") {
    for (const auto* text :
         {"",      "P",        "PT",    "5S",     "PT5",        "PTS",   "P5S",   "PT5D",
          "P1Y",   "P1M",      "PT-5S", "PT1S1S", "PT1S1M",     "P1DT",  "PTT5S", "PT.S",
          "PT1.S", "PT1.2.3S", "PT5S ", "pt5s",   "P99999999W", "PT1e9S"}) {
        CAPTURE(text);
        CHECK(!parse_iso_duration(text));
    }
}

TEST_CASE("random bytes do not break the reader, and no duration is longer than a century") {
    survive_mutations({"PT5S", "P1DT2H3M4.5S", "P9999W"}, [](const std::string& text) {
        const auto duration = parse_iso_duration(text);
        if (duration && (*duration < 0ms || *duration > longest_duration)) FAIL(text);
    });
}

}  // namespace test_iso_duration
