#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/error_code.hpp>

namespace druidwatch::net {

/// For `co_await` of an operation of Asio: stores an error in `error` and does not throw it.
inline auto to_error(boost::system::error_code& error) {
    return boost::asio::redirect_error(boost::asio::use_awaitable, error);
}

/// The same, but `co_await` returns the error together with the result, the error first.
constexpr auto with_error = boost::asio::as_tuple(boost::asio::use_awaitable);

}  // namespace druidwatch::net
