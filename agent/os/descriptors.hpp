#pragma once

#include <cstddef>

namespace druidwatch::os {

/// What a connection is for, the most important first.
enum class DescriptorUse {
    alert,  ///< Alertmanagers, the heartbeat and peers
    page,
    request,
    kept,   ///< stays open between two requests
    spare,  ///< a second one that stays open to the same process
};

/// The soft limit of open files now. Another process can change it.
std::size_t descriptor_limit();

/// Whether this file descriptor may be used so. Linux always gives the lowest free number. So if
/// the less important uses avoid the highest numbers, these are a reserve, and nobody has to count.
bool may_use(int descriptor, DescriptorUse use, std::size_t limit = descriptor_limit());

/// A limit that leaves the reserve free beside so many open connections.
std::size_t limit_for(std::size_t connections);

/// For libraries that do not say why they have failed.
bool has_free_descriptor();

}  // namespace druidwatch::os
