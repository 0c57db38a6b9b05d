#include "cluster/data/historical.hpp"
#include "cluster/druid/nodes_of_kind.hpp"
#include "support/catch.hpp"

namespace test_nodes_of_kind {

using namespace druidwatch::cluster;

TEST_CASE("a node is found by its label, however its list has changed") {
    NodesOfKind nodes(std::list{Historical{{.node = "h1:8083"}}, Historical{{.node = "h2:8083"}}});
    CHECK(nodes.find("h2:8083") == &nodes.back());
    CHECK(nodes.find("h3:8083") == nullptr);

    SECTION("a copy finds its own node") {
        const auto copy = nodes;
        nodes.clear();
        CHECK(copy.find("h2:8083") == &copy.back());
        CHECK(nodes.find("h2:8083") == nullptr);
    }
    SECTION("a node is added") {
        nodes.push_back(Historical{{.node = "h3:8083"}});
        CHECK(nodes.find("h3:8083") == &nodes.back());
    }
    SECTION("a node is removed") {
        nodes.pop_back();
        CHECK(nodes.find("h2:8083") == nullptr);
        CHECK(nodes.find("h1:8083") == &nodes.front());
    }
    SECTION("a node gets another label") {
        nodes.back().node = "h4:8083";
        CHECK(nodes.find("h2:8083") == nullptr);
        CHECK(nodes.find("h4:8083") == &nodes.back());
    }
}

}  // namespace test_nodes_of_kind
