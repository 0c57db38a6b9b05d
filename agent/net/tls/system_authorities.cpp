#include "net/tls/system_authorities.hpp"

#include <cstdlib>
#include <filesystem>
#include <ranges>
#include <vector>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <sys/mman.h>
#include <unistd.h>

#include "config/read_file.hpp"

namespace druidwatch::net {
namespace {

std::string variable_or(const char* name, const char* otherwise) {
    const char* value = std::getenv(name);
    return value ? value : otherwise;
}

/// The files that OpenSSL would look for in these folders, such as 5ed36f99.0. A colon separates
/// the folders.
std::vector<std::string> authorities_in(const std::string& folders) {
    std::vector<std::string> files;
    for (const auto folder : std::views::split(folders, ':')) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator(
                 std::string_view(folder.begin(), folder.end()), error)) {
            const auto name = entry.path().filename().string();
            if (name.find('.') == 8 && name.find_first_not_of("0123456789abcdef.") == name.npos)
                files.push_back(entry.path());
        }
    }
    return files;
}

/// OpenSSL knows only the place of the system that it was built for, and the tarball runs on
/// others.
const char* file_of_this_system() {
    for (const auto* file : {X509_get_default_cert_file(),
                             "/etc/ssl/certs/ca-certificates.crt",  // Debian, Ubuntu, Alpine
                             "/etc/pki/tls/certs/ca-bundle.crt",    // RHEL, Amazon Linux
                             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
                             "/etc/ssl/ca-bundle.pem"}) {                          // SUSE
        if (access(file, R_OK) == 0) return file;
    }
    return X509_get_default_cert_file();
}

const std::string& main_file() {
    static const auto file = variable_or(X509_get_default_cert_file_env(), file_of_this_system());
    return file;
}

/// Joins the authorities in a file in memory, and returns its path.
std::string join_authorities() {
    const auto text_of = [](const std::string& file) {
        std::error_code error;
        const auto size = std::filesystem::file_size(file, error);
        return error ? "" : config::read_file(file, size).value_or("");
    };
    auto all = text_of(main_file());
    for (const auto& file : authorities_in(
             variable_or(X509_get_default_cert_dir_env(), X509_get_default_cert_dir()))) {
        if (const auto one = text_of(file); !all.contains(one)) all += "\n" + one;
    }
    const int joined = memfd_create("authorities", MFD_CLOEXEC);
    const auto path = "/proc/self/fd/" + std::to_string(joined);
    const bool is_usable =
        write(joined, all.data(), all.size()) == std::ssize(all) && access(path.c_str(), R_OK) == 0;
    return is_usable ? path : main_file();
}

}  // namespace

const std::string& system_authorities_file() {
    static const auto file = join_authorities();
    return file;
}

void trust_system_authorities(SSL_CTX* context) {
    SSL_CTX_load_verify_file(context, system_authorities_file().c_str());
    ERR_clear_error();
}

void hide_system_authorities_from_libraries() {
    main_file();  // remembers the variable's value
    setenv(X509_get_default_cert_file_env(), "/dev/null", 1);
}

}  // namespace druidwatch::net
