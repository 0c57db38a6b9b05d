#pragma once

#include "watch/gaps/gap_list.hpp"

namespace druidwatch::cli {

/// The list of gaps below a heading. Each gap has a line for its title, and lines for its remedy.
std::string gap_text(const watch::GapList& gaps);

}  // namespace druidwatch::cli
