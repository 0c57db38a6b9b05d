#pragma once

#include <cstdlib>

namespace druidwatch::os {

/// The launcher of the tarball and the image sets this variable (packaging/tarball/launcher.cpp).
inline constexpr const char* bundled_libraries_variable = "DRUIDWATCH_LIBRARIES";

/// The folder of the libraries that came with the program; nullptr if it uses those of the system.
inline const char* bundled_libraries() { return std::getenv(bundled_libraries_variable); }

}  // namespace druidwatch::os
