#include <string>

#include "base/boxed.hpp"
#include "base/copy_on_write.hpp"
#include "support/catch.hpp"

namespace test_boxed_and_shared {

using namespace druidwatch;

TEST_CASE("a copy of a boxed value is a value of its own") {
    Boxed<std::string> first;
    CHECK(!Boxed(first));
    first.emplace() = "old";
    const auto constructed = first;
    Boxed<std::string> assigned;
    assigned = first;
    *first = "new";
    CHECK(*constructed == "old");
    CHECK(*assigned == "old");
}

TEST_CASE("copies share a value until one of them edits it") {
    CopyOnWrite<std::string> first;
    CHECK(first.get() == nullptr);
    first.edit() = "old";
    const auto copy = first;
    CHECK(copy.get() == first.get());
    first.edit() += " and new";
    CHECK(*copy == "old");
    CHECK(*first == "old and new");
}

TEST_CASE("a value that no copy shares is edited in its place") {
    CopyOnWrite<std::string> only(std::string("old"));
    const auto* place = only.get();
    CHECK(&only.edit() == place);
}

}  // namespace test_boxed_and_shared
