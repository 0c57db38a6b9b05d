#include "cluster/druid/answers.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    using namespace cluster;
    for (const int status : http_statuses) {
        parsed([&] { return parse_readiness(status, bytes); }, http_failures);
        const auto healthy = parsed([&] { return parse_health(status, bytes); }, http_failures);
        const auto one = parsed([&] { return parse_select_one(status, bytes); }, http_failures);
        require(!healthy || status == 200);
        require(one != cluster::QueryResult::answered || status == 200);
    }
}

}  // namespace druidwatch::fuzz
