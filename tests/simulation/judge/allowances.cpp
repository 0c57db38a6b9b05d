#include "simulation/judge/allowances.hpp"

#include <boost/describe/enum_to_string.hpp>

namespace druidwatch::simulation {

static_assert(allowances.size() ==
              boost::mp11::mp_size<boost::describe::describe_enumerators<Allowance>>());

std::string_view name_of(Allowance allowance) {
    return boost::describe::enum_to_string(allowance, "");
}

}  // namespace druidwatch::simulation
