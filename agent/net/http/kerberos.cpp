#include "net/http/kerberos.hpp"

#include <future>
#include <map>
#include <mutex>

#include <fmt/format.h>
#include <gssapi/gssapi_ext.h>

#include "net/backoff.hpp"
#include "net/http/http_request.hpp"

namespace druidwatch::net {

namespace {

using Token = std::expected<std::string, std::string>;

/// An object of GSSAPI, with the function that releases it.
template <class T, auto Release>
struct Owned {
    T value{};

    ~Owned() {
        OM_uint32 ignored = 0;
        Release(&ignored, &value);
    }
};

struct GssBuffer : Owned<gss_buffer_desc, gss_release_buffer> {
    std::string text() const { return {static_cast<const char*>(value.value), value.length}; }
};

struct GssName : Owned<gss_name_t, gss_release_name> {
    GssName(std::string text, gss_OID type) {
        OM_uint32 ignored = 0;
        gss_buffer_desc buffer{text.size(), text.data()};
        gss_import_name(&ignored, &buffer, type, &value);
    }
};

void delete_context(OM_uint32* minor, gss_ctx_id_t* context) {
    gss_delete_sec_context(minor, context, GSS_C_NO_BUFFER);
}

std::unexpected<std::string> gss_error(OM_uint32 major, OM_uint32 minor) {
    OM_uint32 ignored = 0;
    OM_uint32 more = 0;
    GssBuffer text;
    gss_display_status(&ignored, minor != 0 ? minor : major,
                       minor != 0 ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, GSS_C_NO_OID, &more,
                       &text.value);
    return std::unexpected("no ticket from Kerberos: " + text.text());
}

/// The library keeps the tickets in memory, and renews them with the keytab.
Token make_token(const KerberosLogin& login, const std::string& host) {
    static gss_OID_desc spnego{6, const_cast<char*>("\x2b\x06\x01\x05\x05\x02")};  // 1.3.6.1.5.5.2
    gss_OID_set_desc mechanisms{1, &spnego};
    const auto cache = fmt::format("MEMORY:{} {}", login.principal, login.keytab);
    gss_key_value_element_desc places[] = {{"client_keytab", login.keytab.c_str()},
                                           {"ccache", cache.c_str()}};
    const gss_key_value_set_desc store{2, places};
    OM_uint32 minor = 0;
    Owned<gss_cred_id_t, gss_release_cred> own;
    auto major = gss_acquire_cred_from(&minor, GssName(login.principal, GSS_C_NT_USER_NAME).value,
                                       GSS_C_INDEFINITE, &mechanisms, GSS_C_INITIATE, &store,
                                       &own.value, nullptr, nullptr);
    if (GSS_ERROR(major)) return gss_error(major, minor);
    Owned<gss_ctx_id_t, delete_context> context;
    GssBuffer token;
    major = gss_init_sec_context(&minor, own.value, &context.value,
                                 GssName("HTTP@" + host, GSS_C_NT_HOSTBASED_SERVICE).value, &spnego,
                                 0, GSS_C_INDEFINITE, GSS_C_NO_CHANNEL_BINDINGS, GSS_C_NO_BUFFER,
                                 nullptr, &token.value, nullptr, nullptr);
    if (GSS_ERROR(major)) return gss_error(major, minor);
    return "Negotiate " + to_base64(token.text());
}

}  // namespace

/// Makes one token at a time, and repeats an error for ever longer. Otherwise each request would
/// ask the KDC, which may lock the account.
class KerberosTokens::Tickets {
  public:
    explicit Tickets(KerberosLogin login) : login_(std::move(login)) {}

    Token token_for(const std::string& host) {
        const std::lock_guard lock(mutex_);
        auto& failed = failures_[host];
        if (system_now().mono < failed.until) return std::unexpected(failed.error);
        auto token = make_token(login_, host);
        if (token) {
            failed = {};
        } else {
            failed.error = token.error();
            failed.until = system_now().mono + failed.pauses.next_pause();
        }
        return token;
    }

  private:
    struct Failed {
        std::string error;
        Monotonic until{};
        /// No reload ends this pause, so it is shorter than that of other logins.
        Backoff pauses{10s, 5min};
    };

    KerberosLogin login_;
    std::mutex mutex_;
    std::map<std::string, Failed> failures_;  ///< by host
};

KerberosTokens::KerberosTokens(Loop& loop, KerberosLogin login)
    : loop_(loop), tickets_(std::make_shared<Tickets>(std::move(login))) {}

Task<Token> KerberosTokens::authorization(std::string host, milliseconds max_wait) {
    if (late_.expired()) {
        const auto call = std::make_shared<std::promise<Token>>();
        auto token = call->get_future();
        background_.run(Background::Ending::may_be_abandoned,
                        [weak = std::weak_ptr(call), tickets = tickets_, host] {
                            if (const auto wanted = weak.lock())
                                wanted->set_value(tickets->token_for(host));
                        });
        for (const auto until = loop_.in(max_wait); loop_.now().mono < until;) {
            co_await loop_.wheel().sleep_until(loop_.in(1ms));
            if (token.wait_for(0s) == std::future_status::ready) co_return token.get();
        }
        if (late_.expired()) late_ = call;
    }
    co_return std::unexpected("no ticket from Kerberos: the KDC has not answered yet");
}

}  // namespace druidwatch::net
