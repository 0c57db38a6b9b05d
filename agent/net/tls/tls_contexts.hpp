#pragma once

#include <expected>
#include <future>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "net/loop/background.hpp"
#include "net/loop/timer_wheel.hpp"
#include "net/tls/tls_client.hpp"

namespace druidwatch::net {

/// Keeps TLS contexts, because OpenSSL 3 needs longer to read a key and a CA file than for a
/// handshake with them. When one of its files changes, a context is made again. Without a ca_file,
/// a CA that the system stops trusting is trusted until the agent starts again.
///
/// A helper thread reads the files. While their disk hangs, the last context stays in use.
class TlsContexts {
  public:
    /// For this time, nobody looks at the files again.
    static constexpr milliseconds fresh_for = 1s;

    TlsContexts(TimerWheel& wheel, Background& background)
        : wheel_(wheel), background_(background) {}

    /// The failures are tls, with the name of the file, and local.
    Task<Result<TlsContext>> of(TlsFiles files, Monotonic deadline);

  private:
    struct Loaded {
        std::string stamp{};  ///< changes when one of the files changes
        Result<TlsContext> context =
            std::unexpected(Failure{Reason::local, {}, {}, "the TLS files were not read in time"});
    };
    struct Kept {
        TlsFiles files;
        Loaded loaded{};
        std::future<Loaded> next{};
        Monotonic looked_at{};
    };

    static Loaded load(const TlsFiles& files, Loaded before);

    TimerWheel& wheel_;
    Background& background_;
    std::list<Kept> kept_;  // one for each `tls` section of the configuration
};

}  // namespace druidwatch::net
