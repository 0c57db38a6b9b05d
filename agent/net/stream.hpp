#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "net/loop/task.hpp"
#include "net/tls/tls_files.hpp"
#include "os/descriptors.hpp"

namespace druidwatch::net {

class Loop;

/// For a call that may take as long as the connection lives.
inline constexpr Monotonic no_deadline = Monotonic::max();

/// Gets everything that comes on a stream.
class Receiver {
  public:
    virtual ~Receiver() = default;

    virtual void take(std::string_view bytes) = 0;
    /// The last call: how the connection ended.
    virtual void take_end(Failure failure) = 0;
};

/// A connection over TCP or TLS that carries bytes. Its failures are refused, unreachable,
/// timed_out, reset, closed, tls, expired and local. They have the endpoint as it was given, and
/// the text `attempted`. Do not move or destroy a stream while one of its tasks runs.
class Stream {
  public:
    /// `tls` is null for plain TCP. It is read only during this call.
    static Task<Result<Stream>> connect(Loop& loop, Endpoint endpoint, const TlsFiles* tls,
                                        Monotonic deadline, std::string attempted,
                                        os::DescriptorUse use = os::DescriptorUse::request);

    /// Begins TLS on a connection without it. The certificate must be for the host of `server`.
    Task<Result<void>> start_tls(TlsFiles files, Endpoint server, Monotonic deadline);

    Stream(Stream&&) noexcept;
    Stream& operator=(Stream&&) noexcept;
    ~Stream();

    /// Reads at least one byte. The end of the stream is a failure: closed.
    Task<Result<std::size_t>> read_some(std::span<char> space, Monotonic deadline);

    /// Reads from now on, until the connection ends. This needs much less memory than a coroutine
    /// that waits in `read_some`. The receiver must keep the stream alive. Other calls must have
    /// `no_deadline` from now on.
    void read_into(std::shared_ptr<Receiver> receiver);

    Task<Result<void>> write_all(std::string_view bytes, Monotonic deadline);

    /// Reads until the peer closes the connection. The result may be empty. More than `byte_limit`
    /// bytes are a failure: too_large.
    Task<Result<std::string>> read_to_end(Monotonic deadline, std::size_t byte_limit);

    /// Sends as much of a last message as possible without waiting. No other call may be in
    /// progress.
    void send_without_waiting(std::string_view bytes) noexcept;

    /// Sets the text `attempted` of the failures of later calls.
    void attempting(std::string what);

    /// Closes the connection at once, without a last message. Calls in progress fail with closed.
    void close();

    /// When the server's certificate expires; the end of time if none was verified.
    WallTime certificate_end() const;

    int descriptor() const;
    /// Gives the socket to the caller. The stream must be without TLS.
    int release();

  private:
    struct Impl;
    explicit Stream(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace druidwatch::net
