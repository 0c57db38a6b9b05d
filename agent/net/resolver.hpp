#pragma once

#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>

#include "base/result.hpp"
#include "base/time.hpp"
#include "net/loop/task.hpp"

namespace druidwatch::net {

class Background;
class TimerWheel;

/// Never empty. The address that is most worth a try comes first.
using Addresses = std::vector<boost::asio::ip::address>;

/// Looks up the addresses of names, so that probes do not wait for DNS. The resolver keeps the last
/// answer until a newer one comes. If an answer is older than 30 s when it is asked for, the
/// resolver renews it in the background. It does so after 2 s if nobody accepts a connection there,
/// or if the last look-up failed: a restarted pod in Kubernetes has no address for a while, and
/// then another one. Each name is looked up on a thread of its own. Numeric addresses and localhost
/// need no look-up.
class Resolver {
  public:
    struct NoAddress {
        std::string text;           ///< of whatever failed
        bool is_temporary = false;  ///< no name server answered, or it could not find out
        Reason reason = Reason::unreachable;
    };
    /// Looks up one name. May block, because it runs on a helper thread.
    using LookUp = std::function<std::expected<Addresses, NoAddress>(const std::string& name)>;

    static constexpr seconds renew_after{30};
    /// A younger answer counts as what the name server says now.
    static constexpr seconds fresh_for{2};
    /// At most so many answers are renewed in a second before they are 30 s old. A whole cluster
    /// may be out of reach, with 1000 names.
    static constexpr int early_in_a_second = 20;
    /// After this time of temporary errors, a name counts as one without an address. A machine may
    /// have no name server at all.
    static constexpr seconds max_wait{60};

    static std::expected<Addresses, NoAddress> look_up_by_system(const std::string& name);

    Resolver(boost::asio::io_context& context, TimerWheel& wheel, Background& background,
             LookUp look_up);
    ~Resolver();

    /// Returns the addresses that are known now. Renews them in the background if they are old.
    /// Starts the first look-up if there was none.
    std::optional<Addresses> known(const std::string& host, milliseconds max_age = renew_after);

    /// The same without any look-up: the addresses that the probes have used last.
    std::optional<Addresses> last_known(const std::string& host) const;

    /// Why the last look-up failed; nullopt if it gave addresses, or if none has ended yet.
    std::optional<NoAddress> last_error(const std::string& host) const;

    /// Whether it is known if the name has an address. Temporary errors tell this only after
    /// `max_wait`.
    bool was_answered(const std::string& host) const;

    /// Returns the known addresses at once, or waits for the first answer. Fails with
    /// `unreachable`: "look up" on `host`. If the known addresses are older than `max_age`, waits
    /// for newer ones, too, but returns the old ones after a quarter of the time: the name server
    /// may be down.
    Task<Result<Addresses>> resolve(std::string host, Monotonic deadline,
                                    milliseconds max_age = renew_after);

    /// Call it if none of the known addresses of `host` accepts a connection.
    void connection_failed(const std::string& host);

  private:
    struct Name;
    struct Mailbox;

    /// A visitor of `/probe` can ask for any number of names.
    static constexpr std::size_t most_names = 50'000;

    void forget_idle_names();
    std::shared_ptr<Name> renewed(const std::string& host, milliseconds max_age = renew_after);
    bool is_due(const Name& name, milliseconds max_age);
    void answered(const std::string& host, std::expected<Addresses, NoAddress> answer);

    TimerWheel& wheel_;
    Background& background_;
    LookUp look_up_;
    std::map<std::string, std::shared_ptr<Name>> names_;
    Monotonic second_began_{};
    int early_in_this_second_ = 0;
    std::shared_ptr<Mailbox> mailbox_;
};

/// The addresses of a host that needs no look-up: a numeric address, or localhost. Nothing for
/// others.
std::optional<Addresses> addresses_without_look_up(const std::string& host);

/// The addresses of every network interface of this machine.
Addresses own_addresses();

/// Takes only the IPv4 addresses if there are any. A host that has addresses of both kinds is still
/// one host.
Addresses of_one_family(const Addresses& all);

}  // namespace druidwatch::net
