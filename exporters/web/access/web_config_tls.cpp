#include "exporters/web/access/web_config_tls.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <openssl/ssl.h>

#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::exporters {
namespace {

using config::Codec;
using config::Complaint;
using config::key;
using config::Value;

Codec<ClientAuth> client_auth() {
    return config::one_of<ClientAuth>(
        {{"NoClientCert", ClientAuth::none},
         {"RequestClientCert", ClientAuth::request},
         {"RequireAnyClientCert", ClientAuth::require_any},
         {"VerifyClientCertIfGiven", ClientAuth::verify_if_given},
         {"RequireAndVerifyClientCert", ClientAuth::require_and_verify},
         // the older name of RequireAnyClientCert in exporter-toolkit
         {"RequireClientCert", ClientAuth::require_any}});
}

Codec<TlsVersion> version() {
    return config::one_of<TlsVersion>({{"TLS10", TlsVersion::tls10},
                                       {"TLS11", TlsVersion::tls11},
                                       {"TLS12", TlsVersion::tls12},
                                       {"TLS13", TlsVersion::tls13}});
}

/// Reads a list as exporter-toolkit does: it may be empty, and a name may be there twice.
Codec<std::vector<std::string>> names(Codec<std::string> name) {
    auto list = config::list_of(std::move(name), [](const std::string& text) { return text; });
    list.read = [read = list.read](const Value& value, config::Problems& problems) {
        auto each_once = value;
        std::set<std::string> seen;
        std::erase_if(each_once.items,
                      [&](const Value& item) { return !seen.insert(item.text).second; });
        return read(each_once, problems);
    };
    return may_be_empty(std::move(list));
}

/// Reads the standard's name of a cipher suite. Go uses the same names, except for two.
config::Parsed<std::string> parse_cipher(std::string_view text) {
    std::string name(text);
    if (name.ends_with("_WITH_CHACHA20_POLY1305")) name += "_SHA256";
    std::string known = OPENSSL_cipher_name(name.c_str());
    if (known != "(NONE)") return known;
    return std::unexpected(
        Complaint{fmt::format("`{}` is no cipher suite that is known here", text),
                  "write the standard's name, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"});
}

Codec<std::string> cipher() {
    return config::scalar_codec<std::string>("a cipher suite", parse_cipher,
                                             [](const std::string& name) { return name; });
}

Codec<std::string> curve() {
    return config::one_of<std::string>({{"CurveP256", "P-256"},
                                        {"CurveP384", "P-384"},
                                        {"CurveP521", "P-521"},
                                        {"X25519", "X25519"}});
}

/// Whether exporter-toolkit would speak TLS with this section.
bool asks_for_tls(const Value& map) {
    static constexpr std::array<std::string_view, 7> keys{
        "cert", "key", "client_ca", "cert_file", "key_file", "client_ca_file", "client_auth_type"};
    return std::ranges::any_of(keys, [&](std::string_view name) {
        const auto* value = map.find(name);
        return value && value->kind == Value::Kind::scalar && !value->text.empty();
    });
}

/// Reports what exporter-toolkit reports, and versions with which no client could connect.
void check(TlsServer& tls, const Value& map, config::Problems& problems) {
    const auto at = [&](std::string_view name) {
        const auto* value = map.find(name);
        return value ? value->place : map.place;
    };
    if (!asks_for_tls(map)) return;
    const bool has_certificate = !tls.cert_file.empty() || !tls.cert.empty();
    const bool has_key = !tls.key_file.empty() || !tls.key.empty();
    if (!has_certificate || !has_key) {
        const auto* missing = has_certificate ? "key_file" : "cert_file";
        problems.add(map.place, fmt::format("`{}` is missing", missing),
                     "add the path of a file with PEM");
    }
    const auto check_is_used = [&](std::string_view name, const auto& value) {
        if (value.empty() || tls.client_auth != ClientAuth::none) return;
        problems.add(at(name), "the server does not ask clients for a certificate",
                     "add client_auth_type: RequireAndVerifyClientCert");
    };
    check_is_used("client_ca", tls.client_ca);
    check_is_used("client_ca_file", tls.client_ca_file);
    check_is_used("client_allowed_sans", tls.client_allowed_sans);
    if (tls.min_version > tls.max_version) {
        problems.add(at("min_version"), "it is above max_version", "leave one of them out");
    }
}

}  // namespace

Codec<TlsServer> tls_server_section() {
    const auto path = may_be_empty(config::file_path());
    const auto pem = may_be_empty(config::free_text("a text in PEM format"));
    auto section = config::map_of(config::Section<TlsServer>{
        "a map with cert_file and key_file",
        {key("cert_file", &TlsServer::cert_file, path, "PEM of the certificate that is shown."),
         key("key_file", &TlsServer::key_file, path, "PEM of that certificate's key."),
         key("client_auth_type", &TlsServer::client_auth, may_be_empty(client_auth()),
             "What is asked of a client's certificate."),
         key("client_ca_file", &TlsServer::client_ca_file, path,
             "PEM of the authorities that may vouch for clients."),
         key("cert", &TlsServer::cert, pem, "The text, in place of cert_file."),
         key("key", &TlsServer::key, pem, "The text, in place of key_file."),
         key("client_ca", &TlsServer::client_ca, pem, "The text, in place of client_ca_file."),
         key("client_allowed_sans", &TlsServer::client_allowed_sans,
             names(config::free_text("a name")),
             "Subject alternative names, one of which a client's certificate must have."),
         key("min_version", &TlsServer::min_version, version(), "The oldest version."),
         key("max_version", &TlsServer::max_version, version(), "The newest version."),
         key("cipher_suites", &TlsServer::cipher_suites, names(cipher()), "In their order."),
         key("prefer_server_cipher_suites", &TlsServer::prefer_server_cipher_suites,
             config::boolean(), "Whether that order counts, or the client's."),
         key("curve_preferences", &TlsServer::curve_preferences, names(curve()),
             "In their order.")},
        check});
    section.read = [read = section.read](const Value& value,
                                         config::Problems& problems) -> std::optional<TlsServer> {
        auto tls = read(value, problems);
        if (value.kind == Value::Kind::map && !asks_for_tls(value)) return {};
        return tls;
    };
    return section;
}

}  // namespace druidwatch::exporters
