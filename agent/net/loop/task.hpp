#pragma once

#include <boost/asio/awaitable.hpp>

namespace druidwatch::net {

/// A coroutine of the loop. If it is cancelled, the `co_await` where it waits throws an exception.
/// The classes of this module return all other errors as values.
template <class T>
using Task = boost::asio::awaitable<T>;

}  // namespace druidwatch::net
