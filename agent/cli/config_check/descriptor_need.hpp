#pragma once

#include <cstddef>
#include <string_view>

#include "config/config.hpp"

namespace druidwatch::cli {

/// How many file descriptors the nodes of a configuration need. Discovery may add more nodes.
class DescriptorNeed {
  public:
    explicit DescriptorNeed(const config::Config& config);

    /// With fewer, the agent could not wait for all nodes at once. It must, if they all hang.
    std::size_t least() const { return connections_; }
    /// With so many, all connections stay open, and the reserve stays free.
    std::size_t enough() const;

    /// What is wrong with this limit, and what to change; empty if the limit is enough.
    std::string_view complaint(std::size_t limit) const;

  private:
    std::size_t connections_;
};

}  // namespace druidwatch::cli
