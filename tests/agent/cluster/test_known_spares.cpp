#include "cluster/known_spares.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_known_spares {

using namespace druidwatch;

TEST_CASE("an ended announcement is remembered only for a watched process or a worker") {
    using test::Scene;
    Scene scene;
    auto& view = scene.view();
    // The agent watches b1, takes b7 for a worker, and knows nothing of b8 and b9.
    view.last_seen.edit().workers[Scene::node("b7")] = {};
    scene.announces({"b1", "b7", "b8", "b9"}).announces({"b9"});
    cluster::forget_unwatched_names(view);
    const std::map<std::string, bool> kept{
        {Scene::node("b1"), false}, {Scene::node("b7"), false}, {Scene::node("b9"), true}};
    CHECK(*view.zookeeper->announced_once == kept);
}

}  // namespace test_known_spares
