#include "net/tls/certificate_log.hpp"
#include "support/catch.hpp"

namespace test_certificate_log {

using namespace druidwatch;
using namespace druidwatch::net;
using std::chrono::days;
using std::chrono::minutes;

namespace {

const Instant start{Monotonic(1h), WallTime(days(20'000))};
const Endpoint server{"m1", 8281};

/// Keeps a connection for `time`. Returns how long before its end a certificate was first expiring.
std::optional<minutes> warning_ahead(minutes lifetime, minutes renewed_after, minutes time) {
    CertificateLog log;
    auto last = -60min;
    for (auto age = 0min; age < time; ++age) {
        const auto now = start + age;
        if (age > 0min && !log.take_turn(server, now.mono)) continue;
        REQUIRE(age - std::exchange(last, age) >= 1h);
        const auto from = now.wall - age % renewed_after;
        log.note(server, {{{"m1", from, from + lifetime}}}, now);
        if (log.of_others().ends.at(0).is_expiring()) return lifetime - age % renewed_after;
    }
    return {};
}

}  // namespace

TEST_CASE("a certificate warns by a share of its lifetime, unless it is renewed in time") {
    CHECK(warning_ahead(days(365), days(999), days(365)) == days(14) - 1min);
    CHECK(warning_ahead(days(1), days(999), days(1)) == 71min);
    CHECK(!warning_ahead(days(1), 22h + 30min, days(30)));
    CHECK(!warning_ahead(days(90), days(83), days(200)));
    CHECK(!warning_ahead(1h, 40min, days(1)));
}

TEST_CASE("a CA warns although the server's own certificate ends earlier") {
    CertificateLog log;
    const Handshake seen{{{"m1", start.wall, start.wall + days(1)},
                          {"root", start.wall - days(999), start.wall + days(9)}}};
    log.note(server, seen, start);
    const auto end = log.of_cluster({{"pod:8281", server}}).ends.at(0);
    CHECK(end.holder == "pod:8281");
    CHECK(end.first_end == days(20'001) / 1s);
    CHECK(end.expiring_authority == "root");
    CHECK(log.of_others().ends.empty());
    log.note(server, seen, start + days(11));  // so nobody checks the dates
    CHECK(!log.of_cluster({{"m1", server}}).ends.at(0).is_expiring());
    log.forget_old(start.mono + days(13));
    CHECK(log.of_cluster({{"m1", server}}).ends.empty());
}

}  // namespace test_certificate_log
