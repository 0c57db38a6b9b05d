#include "simulation/judge/allowances.hpp"

#include <fstream>

#include <boost/describe/enum_to_string.hpp>

namespace druidwatch::simulation {
namespace {

static_assert(allowances.size() ==
              boost::mp11::mp_size<boost::describe::describe_enumerators<Allowance>>());

bool has_words(std::string_view page, std::string_view wanted) {
    std::ifstream file(std::string(DRUIDWATCH_SOURCES "/docs/").append(page));
    std::string text;
    for (std::string word; file >> word;) text += word + ' ';
    return text.contains(wanted);
}

}  // namespace

bool are_allowances_documented(std::ostream& out) {
    bool are_all = true;
    const auto require = [&](std::string_view page, std::string_view words) {
        if (has_words(page, words)) return;
        out << "docs/" << page << " lacks: " << words << '\n';
        are_all = false;
    };
    for (std::size_t i = 0; i < allowances.size(); ++i) {
        require(allowances[i].page, allowances[i].sentence);
        require("simulation.md", name_of(static_cast<Allowance>(i)));
    }
    return are_all;
}

std::string_view name_of(Allowance allowance) {
    return boost::describe::enum_to_string(allowance, "");
}

}  // namespace druidwatch::simulation
