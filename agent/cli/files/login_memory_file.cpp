#include "cli/files/login_memory_file.hpp"

#include <algorithm>

#include <boost/json.hpp>

#include "cli/files/cache_file.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::cli {
namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

/// A login in the file. The times are of the clock that starts at boot.
struct RememberedLogin {
    std::string login;
    Failure last;
    std::chrono::nanoseconds since{};
    std::chrono::nanoseconds next{};
    bool counted = false;
    int early = 0;
};
BOOST_DESCRIBE_STRUCT(RememberedLogin, (), (login, last, since, next, counted, early))

struct RememberedLogins {
    std::string boot;
    std::vector<RememberedLogin> logins;
};
BOOST_DESCRIBE_STRUCT(RememberedLogins, (), (boot, logins))

/// Whether a source has changed since the file was written. Nobody knows that of an environment
/// variable (`env:NAME`), so it counts as changed.
bool is_any_newer(const std::vector<fs::path>& sources, const fs::path& file) {
    std::error_code error;
    const auto written = fs::last_write_time(file, error);
    return error || std::ranges::any_of(sources, [&](const auto& source) {
               if (source.native().starts_with("env:")) return true;
               const auto changed = fs::last_write_time(source, error);
               return !error && changed > written;
           });
}

}  // namespace

probes::LoginMemory::Logins LoginMemoryFile::read(const std::vector<fs::path>& sources) const {
    if (!file_) return {};
    boost::system::error_code error;
    const auto document = json::parse(text_of_file(*file_), error);
    if (error) return {};
    auto remembered = recording::read_json<RememberedLogins>(document);
    const bool changed = is_any_newer(sources, *file_);
    const bool is_same_clock = remembered.boot == this_boot();
    probes::LoginMemory::Logins logins;
    for (auto& one : remembered.logins) {
        probes::LoginBackoff backoff({.last = std::move(one.last),
                                      .since = Monotonic(one.since),
                                      .next = Monotonic(one.next),
                                      .counted = one.counted,
                                      .early = one.early});
        if (changed) backoff.something_changed();
        if (is_same_clock && backoff.failed_logins()) logins.emplace(std::move(one.login), backoff);
    }
    return logins;
}

void LoginMemoryFile::save(const probes::LoginMemory& logins) const {
    if (!file_) return;
    const std::lock_guard lock(guard_);
    RememberedLogins all{.boot = this_boot(), .logins = {}};
    for (const auto& [login, backoff] : logins.failing()) {
        const auto& failed = *backoff.failed_logins();
        all.logins.push_back({login, failed.last, failed.since.time_since_epoch(),
                              failed.next.time_since_epoch(), failed.counted, failed.early});
    }
    replace_file(*file_, all.logins.empty() ? "" : json::serialize(recording::json_of(all)));
}

std::optional<fs::path> path_of_login_memory(const fs::path& config_file) {
    std::error_code error;
    return path_in_cache("failed-logins", fs::absolute(config_file, error).string());
}

}  // namespace druidwatch::cli
