#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/cluster_state.hpp"

namespace test_inputs {

using namespace druidwatch;
using namespace druidwatch::watch;

TEST_CASE("Druid's address is asked again when there is a primary, the same one or another") {
    const Instant start{.mono = Monotonic{1h}};
    ClusterState known(test::small_cluster(), {}, {}, start);
    int found = 0;
    const auto says = [&](std::size_t node, seconds when, Result<cluster::DatabaseState> answer) {
        const Instant at{.mono = start.mono + when};
        const auto& name = known.view().metadata->nodes[node].node;
        const cluster::Answer input(cluster::checks::database_node, name,
                                    {.asked = at, .answered = at, .answer = std::move(answer)});
        if (known.apply(input, at).primary_found) ++found;
    };
    const auto refused = std::unexpected(Failure{Reason::refused, "connect", "pg1:5432", ""});
    const auto first = test::primary_state("pg1", 0x3000000, 1);

    says(0, 1s, first);
    says(1, 1s, test::standby_state("pg2", 0x3000000, "streaming", 1));
    says(0, 3s, first);
    CHECK(found == 0);  // the address is asked at the start anyway

    says(0, 5s, refused);
    says(1, 5s, test::standby_state("pg2", 0x3000000, "not receiving", 1));
    CHECK(found == 0);
    says(0, 9s, first);
    CHECK(found == 1);  // it was only restarted

    says(0, 11s, refused);
    says(1, 11s, test::primary_state("pg2", 0x3000000, 2));
    CHECK(found == 2);
    says(1, 13s, test::primary_state("pg2", 0x3000000, 2));
    CHECK(found == 2);
}

}  // namespace test_inputs
