#include <fmt/format.h>

#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

namespace {

std::vector<Key<Tls>> keys_of_files() {
    return {
        key("ca_file", &Tls::ca_file, file_path(),
            "PEM file of the CAs that the agent trusts. Without this key, it trusts the CAs of the "
            "system."),
        key("cert_file", &Tls::cert_file, file_path(),
            "PEM file of the agent's client certificate."),
        key("key_file", &Tls::key_file, file_path(), "PEM file of the key for that certificate.")};
}

void check_tls(const Tls& tls, const Value& map, Problems& problems) {
    if (!tls.verify_name && tls.ca_file.empty())
        problems.add(map.place, "without the name, any public certificate would do", "add ca_file");
    if (tls.cert_file.empty() == tls.key_file.empty()) return;
    problems.add(map.place, "a certificate and its key belong together",
                 tls.cert_file.empty() ? "add cert_file" : "add key_file");
}

/// Refuses a name with a colon, such as `user:password`. The messages do not repeat the text,
/// because it may have a password in it.
Codec<std::string> user_name() {
    auto codec = free_text("a user name");
    codec.read = [read = codec.read](const Value& value, Problems& problems) {
        auto name = read(value, problems);
        if (name && name->contains(':')) {
            problems.add(value.place, "a user name has no colon",
                         "write only the user; the password belongs in password_file");
        }
        return name;
    };
    return codec;
}

}  // namespace

Codec<Credentials> credentials_section(std::string name_key) {
    return map_of(Section<Credentials>{
        "a map with " + name_key + " and password_file",
        {required(key(name_key, &Credentials::username, user_name(), "The user name.")),
         required(key("password_file", &Credentials::password_file, secret_file(),
                      "The file with the password."))}});
}

Codec<Tls> tls_section() {
    auto keys = keys_of_files();
    keys.push_back(key("server_name", &Tls::server_name, free_text("a host name"),
                       "The host name that the server's certificate must have. Without this key, "
                       "it is the host that is asked."));
    keys.push_back(key("insecure_skip_verify", &Tls::insecure_skip_verify, boolean(),
                       "Whether the agent accepts any certificate. With `true`, anybody between "
                       "the agent and the server can read and change everything."));
    keys.push_back(
        key("verify_name", &Tls::verify_name, boolean(),
            "With `false`, the agent accepts every certificate of its CAs, whatever name it has. "
            "This is for servers that announce IP addresses. It needs `ca_file`."));
    keys.push_back(key(
        "min_version", &Tls::min_version,
        one_of<int>({{"TLS10", 0x301}, {"TLS11", 0x302}, {"TLS12", 0x303}, {"TLS13", 0x304}}),
        "The oldest version of TLS that the agent accepts. It can't lower the system's limit."));
    return map_of(Section<Tls>{
        "a map with ca_file, cert_file, key_file, server_name and insecure_skip_verify",
        std::move(keys), check_tls});
}

}  // namespace druidwatch::config
