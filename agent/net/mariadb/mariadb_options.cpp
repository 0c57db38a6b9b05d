#include "net/mariadb/mariadb_options.hpp"

#include <array>
#include <cstdlib>
#include <memory>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "net/mariadb/mariadb_certificate.hpp"
#include "net/tls/system_authorities.hpp"
#include "os/bundled_libraries.hpp"

namespace druidwatch::net {
namespace {

constexpr std::array login_plugins{
    "mysql_native_password", "caching_sha2_password", "sha256_password", "client_ed25519", "parsec",
    "auth_gssapi_client"};

void set_text(MYSQL* session, mysql_option option, const char* text) {
    if (text) mysql_optionsv(session, option, text);
}

void set_flag(MYSQL* session, mysql_option option, bool on) {
    const my_bool value = on ? 1 : 0;
    mysql_optionsv(session, option, &value);
}

std::string set_tls(MYSQL* session, const MariadbTarget& target) {
    const auto mode = tls_of(target);
    if (!mode)
        return fmt::format(
            "sslmode={} does not exist: write disable, prefer, require, verify-ca or verify-full",
            parameter_or_null(target, "sslmode"));
    const auto* authorities = parameter_or_null(target, "sslrootcert");
    if (authorities && authorities == std::string_view("system")) {
        authorities = system_authorities_file().c_str();
    }
    if (*mode == MariadbTls::verify_ca && !authorities) {
        return "sslmode=verify-ca needs sslrootcert";
    }
    set_flag(session, MYSQL_OPT_SSL_ENFORCE, *mode != MariadbTls::disable);
    // This also checks the name. The chain alone is checked whenever a CA file is set.
    set_flag(session, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, *mode == MariadbTls::verify_full);
    if (*mode == MariadbTls::disable) return {};
    if (*mode != MariadbTls::prefer) set_text(session, MYSQL_OPT_SSL_CA, authorities);
    if (*mode == MariadbTls::verify_full) {
        if (!authorities) set_text(session, MYSQL_OPT_SSL_CA, system_authorities_file().c_str());
        verify_certificate(session, Verified::chain_and_name);
    } else if (*mode != MariadbTls::prefer && authorities) {
        verify_certificate(session, Verified::chain);
    }
    set_text(session, MYSQL_OPT_SSL_CERT, parameter_or_null(target, "sslcert"));
    set_text(session, MYSQL_OPT_SSL_KEY, parameter_or_null(target, "sslkey"));
    return {};
}

}  // namespace

const char* parameter_or_null(const MariadbTarget& target, const std::string& name) {
    const auto found = target.parameters.find(name);
    const bool has_value = found != target.parameters.end() && !found->second.empty();
    return has_value ? found->second.c_str() : nullptr;
}

std::optional<MariadbTls> tls_of(const MariadbTarget& target) {
    const auto* given = parameter_or_null(target, "sslmode");
    const std::string_view mode = given ? given : "prefer";
    if (mode == "disable") return MariadbTls::disable;
    if (mode == "prefer" || mode == "allow") return MariadbTls::prefer;
    if (mode == "require") return MariadbTls::require;
    if (mode == "verify-ca") return MariadbTls::verify_ca;
    if (mode == "verify-full") return MariadbTls::verify_full;
    return {};
}

std::string set_options(MYSQL* session, const MariadbTarget& target) {
    constexpr unsigned over_tcp = MYSQL_PROTOCOL_TCP;
    // The largest packet. The agent's statements need about a hundredth of it.
    constexpr std::size_t largest_packet = 256UL * 1024;
    mysql_optionsv(session, MYSQL_OPT_NONBLOCK, nullptr);
    mysql_optionsv(session, MYSQL_OPT_PROTOCOL, &over_tcp);
    mysql_optionsv(session, MYSQL_OPT_MAX_ALLOWED_PACKET, &largest_packet);
    mysql_optionsv(session, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    set_flag(session, MYSQL_OPT_RECONNECT, false);
    // Otherwise the server could ask for any file that the agent can read.
    constexpr unsigned never = 0;
    mysql_optionsv(session, MYSQL_OPT_LOCAL_INFILE, &never);
    mysql_optionsv(session, MYSQL_OPT_CONNECT_ATTR_RESET, nullptr);
    mysql_optionsv(session, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name",
                   target.application_name.c_str());
    // The server chooses the plugin for the login. `dialog` would read the agent's standard input.
    auto plugins = fmt::format("{}", fmt::join(login_plugins, ","));
    if (tls_of(target) >= MariadbTls::require) plugins += ",mysql_clear_password";
    set_text(session, MARIADB_OPT_RESTRICTED_AUTH, plugins.c_str());
    set_text(session, MYSQL_PLUGIN_DIR, os::bundled_libraries());
    return set_tls(session, target);
}

Greeting read_greeting(std::string_view bytes) {
    constexpr std::size_t header = 4;
    constexpr std::size_t between = 4 + 8 + 1;  // thread, scramble, filler
    constexpr unsigned ssl = 0x800;
    if (bytes.size() <= header) return Greeting::incomplete;
    if (bytes[header] != 10) return Greeting::other;
    const auto version_ends = bytes.find('\0', header + 1);
    if (version_ends == std::string_view::npos) return Greeting::incomplete;
    const auto at = version_ends + 1 + between;
    if (bytes.size() < at + 2) return Greeting::incomplete;
    const unsigned capabilities = static_cast<unsigned char>(bytes[at]) |
                                  static_cast<unsigned>(static_cast<unsigned char>(bytes[at + 1]))
                                      << 8;
    return (capabilities & ssl) != 0 ? Greeting::offers_tls : Greeting::plain;
}

void forget_mariadb_environment() {
    constexpr std::array<const char*, 9> read_by_the_library{
        "LIBMYSQL_PLUGINS", "MARIADB_PLUGIN_DIR", "MARIADB_UNIX_PORT",
        "MYSQL_UNIX_PORT",  "MYSQL_TCP_PORT",     "MYSQL_PWD",
        "MYSQL_HOME",       "MARIADB_HOME",       "MARIADB_TLS_DISABLE_PEER_VERIFICATION"};
    for (const auto* name : read_by_the_library) unsetenv(name);
}

void load_mariadb_library() {
    system_authorities_file();
    const std::unique_ptr<MYSQL, decltype(&mysql_close)> session(mysql_init(nullptr), mysql_close);
    if (!session) return;
    set_text(session.get(), MYSQL_PLUGIN_DIR, os::bundled_libraries());
    // MYSQL_CLIENT_AUTHENTICATION_PLUGIN. Its header needs another one, which Debian 12 does not
    // install.
    constexpr int for_logins = 2;
    for (const auto* plugin : login_plugins)
        mysql_client_find_plugin(session.get(), plugin, for_logins);
    mysql_client_find_plugin(session.get(), "mysql_clear_password", for_logins);
}

}  // namespace druidwatch::net
