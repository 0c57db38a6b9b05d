#include <boost/algorithm/string/replace.hpp>

#include "base/text.hpp"
#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

constexpr std::array<std::string_view, 3> data_sources{"events", "orders", "views"};

std::string without_suffix(const World& world, std::string_view text) {
    return boost::replace_all_copy(std::string(text), world.suffix_of_names, "");
}

}  // namespace

HttpAnswer answer_with_new_names(World& world, const Server& server, Request& request) {
    const auto path = without_suffix(world, request.path);
    const auto body = without_suffix(world, request.body);
    const bool is_of_old_supervisor = path.contains("/supervisor/events_");
    if (is_of_old_supervisor)
        return path.ends_with("/history") ? http(200, R"([{"spec":{"type":"noop"}}])") : http(404);

    const auto given =
        std::pair(std::exchange(request.path, path), std::exchange(request.body, body));
    auto answer = answer_of_druid(world, server, request);
    std::tie(request.path, request.body) = given;
    if (!answer) return answer;
    for (const auto name : data_sources)
        boost::replace_all(answer->body, name, concatenate(name, world.suffix_of_names));
    return answer;
}

}  // namespace druidwatch::simulation
