#include "os/descriptors.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

namespace druidwatch::os {

namespace {

/// The reserve has parts. Each is an eighth of the limit, and at most this many descriptors.
constexpr std::size_t largest_part = 32;
/// By DescriptorUse: how many parts it leaves to the more important uses.
constexpr std::array<std::size_t, 5> parts_left{0, 1, 2, 4, 6};

}  // namespace

std::size_t descriptor_limit() {
    rlimit limit{};
    getrlimit(RLIMIT_NOFILE, &limit);
    return limit.rlim_cur;
}

bool may_use(int descriptor, DescriptorUse use, std::size_t limit) {
    const auto reserve =
        std::min(limit / 8, largest_part) * parts_left.at(static_cast<std::size_t>(use));
    return reserve == 0 || std::cmp_less(descriptor, limit - reserve);
}

std::size_t limit_for(std::size_t connections) {
    constexpr std::size_t own_files = 32;
    return connections + own_files + largest_part * parts_left.back();
}

bool has_free_descriptor() {
    const int descriptor = eventfd(0, EFD_CLOEXEC);
    return descriptor >= 0 && close(descriptor) == 0;
}

}  // namespace druidwatch::os
