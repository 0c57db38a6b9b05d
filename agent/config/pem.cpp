#include "config/pem.hpp"

#include <optional>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "config/read_file.hpp"

namespace druidwatch::config {
namespace {

constexpr std::size_t max_pem_bytes = 16 << 20;

enum class Kind { der_certificate, der_key, pkcs12 };

/// Recognises a binary file by its first bytes. They are ASN.1: a sequence (30) whose length has
/// two bytes (82). After the length comes another sequence in a certificate, the number 0 in a key,
/// and the number 3 in a PKCS#12 file.
std::optional<Kind> kind_of_asn1(std::string_view text) {
    if (!text.starts_with("\x30\x82") || text.size() < 8) return {};
    const auto inside = text.substr(4);
    if (inside.starts_with("\x30\x82")) return Kind::der_certificate;
    if (inside.starts_with("\x02\x01\x03")) return Kind::pkcs12;
    if (inside.starts_with(std::string_view("\x02\x01\x00", 3))) return Kind::der_key;
    return {};
}

std::string remedy_for(Kind kind, const std::string& file) {
    switch (kind) {
        case Kind::der_certificate:
            return fmt::format(
                "it is DER, not PEM: convert it with openssl x509 -inform der -in {} -out NEW",
                file);
        case Kind::der_key:
            return fmt::format(
                "it is DER, not PEM: convert it with openssl pkey -inform der -in {} -out NEW",
                file);
        case Kind::pkcs12:
            return fmt::format(
                "it is PKCS#12, not PEM: convert it with openssl pkcs12 -nodes -in {} -out NEW",
                file);
    }
    std::unreachable();
}

std::string trouble_in(std::string_view text, const std::string& file, PemContent wanted,
                       std::string_view said) {
    if (text.empty()) return "it is empty";
    if (const auto kind = kind_of_asn1(text)) return remedy_for(*kind, file);
    const bool has_certificate = text.contains("BEGIN CERTIFICATE");
    const bool has_key = text.contains("PRIVATE KEY");
    if (wanted == PemContent::key && text.contains("ENCRYPTED")) {
        return fmt::format(
            "it has a pass phrase: make a key without one, with openssl pkey -in {} -out NEW",
            file);
    }
    if (wanted == PemContent::certificate && !has_certificate && has_key) {
        return "it has a key, but no certificate: are cert_file and key_file swapped?";
    }
    if (wanted == PemContent::key && !has_key && has_certificate) {
        return "it has a certificate, but no key: are cert_file and key_file swapped?";
    }
    if (wanted == PemContent::key && said.contains("mismatch")) {
        return "it is the key of another certificate: write the path of the key that belongs to "
               "cert_file";
    }
    return fmt::format("{}: the file needs a {} in PEM format", said,
                       wanted == PemContent::key ? "key" : "certificate");
}

}  // namespace

std::string pem_error(const Pem& pem, PemContent wanted, std::string_view said) {
    if (!pem.is_file()) {
        return fmt::format(
            "{0}: {1}: write the lines of the PEM file below `{0}: |`, or name the file in "
            "{0}_file",
            pem.setting, said);
    }
    const auto& file = pem.file;
    const auto text = read_file(file, max_pem_bytes);
    if (!text) {
        return fmt::format(
            "{}: it can't be read: {}: write the path of a file that the agent's user may read",
            file, std::generic_category().message(text.error()));
    }
    return fmt::format("{}: {}", file, trouble_in(*text, file, wanted, said));
}

}  // namespace druidwatch::config
