#include "net/postgres/postgres_parameters.hpp"

#include <cstdlib>
#include <memory>

#include <libpq-fe.h>

#include "net/tls/system_authorities.hpp"

namespace druidwatch::net {

namespace {

/// `sslrootcert=system` means the authorities that the system trusts. libpq gets the name of their
/// file: it knows `system` only since version 16, and the agent hides that file from libraries.
void use_authorities_of_system(std::map<std::string, std::string>& parameters, bool has_mode) {
    const auto authorities = parameters.find("sslrootcert");
    if (authorities == parameters.end() || authorities->second != "system") return;
    if (!has_mode) parameters["sslmode"] = "verify-full";
    authorities->second = system_authorities_file();
}

}  // namespace

PqParameters::PqParameters(const std::map<std::string, std::string>& parameters) {
    for (const auto& [key, value] : parameters) {
        keys.push_back(key.c_str());
        values.push_back(value.c_str());
    }
    keys.push_back(nullptr);
    values.push_back(nullptr);
}

bool requires_encryption(const std::map<std::string, std::string>& parameters) {
    const auto value = [&](const char* key) {
        return parameters.contains(key) ? parameters.at(key) : "";
    };
    const auto mode = value("sslmode");
    return mode == "require" || mode.starts_with("verify") ||
           (mode.empty() && value("sslrootcert") == "system") || value("gssencmode") == "require";
}

std::map<std::string, std::string> connection_parameters(const PostgresTarget& target,
                                                         const boost::asio::ip::address& address) {
    // A login may wait for the server for long, and sends nothing meanwhile. The keepalives (in
    // seconds) tell whether the server's host still lives.
    std::map<std::string, std::string> parameters{
        {"keepalives_idle", "10"},      {"keepalives_interval", "5"}, {"keepalives_count", "3"},
        {"client_encoding", "UTF8"},    {"sslmode", "prefer"},        {"gssencmode", "disable"},
        {"target_session_attrs", "any"}};
    for (const auto& [key, value] : target.parameters) parameters[key] = value;
    use_authorities_of_system(parameters, target.parameters.contains("sslmode"));
    if (PQlibVersion() >= 160000 && !requires_encryption(parameters))
        parameters["require_auth"] = "!password";
    parameters["host"] = target.endpoint.host;  // the name that the certificate must have
    parameters["hostaddr"] = address.to_string();
    parameters["port"] = std::to_string(target.endpoint.port);
    if (!target.password.empty()) parameters["password"] = target.password;
    if (!target.application_name.empty()) parameters["application_name"] = target.application_name;
    return parameters;
}

std::string complaint_of_libpq(std::map<std::string, std::string> given) {
    auto parameters = connection_parameters({.parameters = std::move(given)}, {});
    // libpq checks all values before it connects. There is no socket in this folder, so it then
    // fails at once.
    parameters["host"] = "/proc/self/no-folder";
    parameters.erase("hostaddr");
    parameters.erase("port");
    const PqParameters arrays(parameters);
    const std::unique_ptr<PGconn, decltype(&PQfinish)> session(
        PQconnectStartParams(arrays.keys.data(), arrays.values.data(), 0), &PQfinish);
    const std::string_view message = session ? PQerrorMessage(session.get()) : "";
    if (message.starts_with("connection to server")) return {};
    return std::string(message.substr(0, message.find('\n')));
}

void forget_postgres_environment() {
    const std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)> defaults(PQconndefaults(),
                                                                                &PQconninfoFree);
    for (const auto* option = defaults.get(); option && option->keyword; ++option) {
        if (option->envvar) unsetenv(option->envvar);
    }
}

}  // namespace druidwatch::net
