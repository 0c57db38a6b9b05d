#include "cli/config_check/certificate_dates.hpp"

#include <ctime>
#include <memory>

#include <fmt/format.h>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "config/values.hpp"

namespace druidwatch::cli {
namespace {

WallTime to_wall_time(const ASN1_TIME* time) {
    std::tm parts{};
    ASN1_TIME_to_tm(time, &parts);
    return WallTime{seconds{::timegm(&parts)}};
}

std::string trouble_with(const X509* certificate, WallTime now) {
    const auto from = to_wall_time(X509_get0_notBefore(certificate));
    const auto to = to_wall_time(X509_get0_notAfter(certificate));
    if (now < from)
        return fmt::format("the certificate is not valid before {}", config::print_wall_time(from));
    if (to < now)
        return fmt::format("the certificate expired at {}: renew it", config::print_wall_time(to));
    return {};
}

}  // namespace

std::string trouble_with_dates(const std::string& file, Needed needed, WallTime now) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(BIO_new_file(file.c_str(), "r"), BIO_free);
    std::string trouble;
    while (text) {
        const std::unique_ptr<X509, decltype(&X509_free)> certificate(
            PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr), X509_free);
        if (!certificate) break;
        trouble = trouble_with(certificate.get(), now);
        if (trouble.empty() || needed == Needed::first) break;
    }
    ERR_clear_error();  // the end of the file is an error, too
    return trouble.empty() ? trouble : fmt::format("{}: {}", file, trouble);
}

}  // namespace druidwatch::cli
