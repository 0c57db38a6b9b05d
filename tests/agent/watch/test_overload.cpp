#include "support/catch.hpp"
#include "watch/overload.hpp"

namespace test_overload {

using namespace druidwatch;

TEST_CASE("an overload is told after ten late seconds, and ends after a minute without one") {
    watch::Overload overload;
    Monotonic now{1h};
    const auto after = [&](seconds time, bool is_late) {
        for (const auto end = now + time; now < end;) overload.note(is_late, now += 1s);
        return overload.has_lasted();
    };
    CHECK_FALSE(after(9s, true));
    CHECK_FALSE(after(6s, false));
    CHECK_FALSE(after(9s, true));
    CHECK(after(1s, true));
    CHECK(after(60s, false));
    CHECK_FALSE(after(1s, false));
}

}  // namespace test_overload
