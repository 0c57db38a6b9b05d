#include "probes/zookeeper/own_connections.hpp"
#include "support/catch.hpp"

namespace test_own_connections {

using druidwatch::probes::zookeeper::OwnConnections;
using Attempt = OwnConnections::Attempt;

TEST_CASE("a member is blamed only for a connection that it has had room for") {
    OwnConnections own;
    CHECK_FALSE(Attempt(own).note_rejection());
    own.set_held(true);
    CHECK(Attempt(own).note_rejection());
    Attempt(own).note_answer();
    CHECK_FALSE(Attempt(own).note_rejection());

    std::optional<Attempt> other;
    SECTION("beside another question") { other.emplace(own); }
    SECTION("beside a second session") { own.reads_znodes = true; }
    SECTION("after a restart of the member") {
        own.set_held(false);
        own.set_held(true);
    }
    CHECK(Attempt(own).note_rejection());
}

}  // namespace test_own_connections
