#pragma once

#include <string>

#include "base/time.hpp"

namespace druidwatch::cli {

/// Which certificates of a PEM file must be valid.
enum class Needed {
    first,  ///< the file has a server's or a client's own certificate, then the intermediate ones
    any,    ///< the file has CAs, and one of them may be enough
};

/// Says that the certificates in this PEM file have expired at `now`, or are not valid yet. The
/// text begins with the name of the file. It is empty if they are valid, and if the file has none.
std::string trouble_with_dates(const std::string& file, Needed needed, WallTime now);

}  // namespace druidwatch::cli
