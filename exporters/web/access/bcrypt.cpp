#include "exporters/web/access/bcrypt.hpp"

#include <memory>

#include <crypt.h>
#include <openssl/crypto.h>

namespace druidwatch::exporters {
namespace {

constexpr std::string_view alphabet =
    "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
constexpr std::size_t version_and_cost = 7;                      // "$2y$10$"
constexpr std::size_t hash_length = version_and_cost + 22 + 31;  // with salt and checksum

}  // namespace

bool is_bcrypt_hash(std::string_view text) {
    if (text.size() != hash_length || !text.starts_with("$2") || text[3] != '$' || text[6] != '$') {
        return false;
    }
    const auto cost = text.substr(4, 2);
    if (std::string_view("abxy").find(text[2]) == text.npos || cost < "04" || cost > "31" ||
        cost.find_first_not_of("0123456789") != cost.npos) {
        return false;
    }
    return text.substr(version_and_cost).find_first_not_of(alphabet) == text.npos;
}

bool matches_bcrypt(const std::string& password, const std::string& hash) {
    // crypt_r ignores what follows a NUL character, so a longer password would match, too.
    if (password.find('\0') != password.npos) return false;
    const auto workspace = std::make_unique<crypt_data>();  // 32 KiB
    const char* computed = crypt_r(password.c_str(), hash.c_str(), workspace.get());
    if (!computed) return false;
    const std::string_view result(computed);
    const bool same =
        result.size() == hash.size() && CRYPTO_memcmp(computed, hash.data(), hash.size()) == 0;
    OPENSSL_cleanse(workspace.get(), sizeof(crypt_data));
    return same;
}

}  // namespace druidwatch::exporters
