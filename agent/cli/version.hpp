#pragma once

#include <string>
#include <string_view>

namespace druidwatch::cli {

/// "0.6.0", as in CMakeLists.txt.
std::string_view version();

/// What `druidwatch version` prints: the version, and how it was built.
std::string version_text();

}  // namespace druidwatch::cli
