#pragma once

#include <string>

namespace druidwatch::net {

/// User and password for ZooKeeper's authentication scheme `digest`.
struct Digest {
    std::string user;
    std::string password;
};

}  // namespace druidwatch::net
