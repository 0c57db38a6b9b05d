#pragma once

#include <optional>
#include <utility>

#include "base/endpoint.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::net {

/// Looks up `host` and calls `connect_to` with one address after the other, until
/// it can connect to one. `fails` makes a failure from a reason and a text.
template <class Connect, class Fail>
Task<Result<void>> connect_to_first(Loop& loop, const std::string& host, Monotonic deadline,
                                    Connect connect_to, Fail fails) {
    auto addresses = co_await loop.resolver().resolve(host, deadline);
    if (!addresses) {
        co_return std::unexpected(
            fails(addresses.error().reason, "look up: " + addresses.error().answer));
    }
    std::optional<Failure> first;
    for (const auto& address : *addresses) {
        auto connected = co_await connect_to(address);
        if (connected) co_return Result<void>{};
        // The failure at the first address says most. The other addresses are often of another IP
        // version, which nobody uses.
        if (!first) first = std::move(connected.error());
        if (first->reason != Reason::refused && first->reason != Reason::unreachable &&
            first->reason != Reason::local)
            break;
    }
    loop.resolver().connection_failed(host);
    co_return std::unexpected(std::move(*first));
}

}  // namespace druidwatch::net
