#include "net/tls/system_authorities.hpp"

#include <cstdlib>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

namespace druidwatch::net {
namespace {

std::string variable_or(const char* name, const char* otherwise) {
    const char* value = std::getenv(name);
    return value ? value : otherwise;
}

}  // namespace

const std::string& system_authorities_file() {
    static const auto file =
        variable_or(X509_get_default_cert_file_env(), X509_get_default_cert_file());
    return file;
}

std::string system_authorities_folder() {
    return variable_or(X509_get_default_cert_dir_env(), X509_get_default_cert_dir());
}

void trust_system_authorities(SSL_CTX* context) {
    SSL_CTX_load_verify_file(context, system_authorities_file().c_str());
    SSL_CTX_set_default_verify_dir(context);
    ERR_clear_error();
}

void hide_system_authorities_from_libraries() {
    system_authorities_file();  // remembers the variable's value
    setenv(X509_get_default_cert_file_env(), "/dev/null", 1);
}

}  // namespace druidwatch::net
