#include "exporters/web/access/access.hpp"

#include <array>
#include <stdexcept>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include "config/named_file.hpp"
#include "config/read_file.hpp"

namespace druidwatch::exporters {
namespace {

using Errors = std::vector<std::string>;

std::int64_t nanoseconds_of(const timespec& time) {
    return std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
}

}  // namespace

LoadedAccess load_access(const std::string& path) {
    if (path.empty()) return {.files = {}, .access = std::make_shared<const Access>()};
    LoadedAccess loaded{.files = {path}, .access = AccessPtr{}};
    const auto fail = [&loaded](Errors errors) {
        loaded.access = std::unexpected(std::move(errors));
        return loaded;
    };
    // One byte more than the parser accepts is enough to see that the file is too large.
    const auto text = config::read_file(path, config::max_text_bytes);
    if (!text) {
        return fail({fmt::format("{}: can't be read: {}", path,
                                 std::generic_category().message(text.error()))});
    }
    auto config = parse_web_config(*text, path);
    if (!config) {
        Errors errors;
        for (const auto& error : config.error()) errors.push_back(to_string(error));
        return fail(std::move(errors));
    }
    loaded.document = *config::parse_yaml(*text);
    Access access{.config = *std::move(config), .tls = nullptr};
    if (const auto& tls = access.config.tls) {
        for (const auto& file : {tls->cert_file, tls->key_file, tls->client_ca_file}) {
            if (!file.empty()) loaded.files.push_back(file);
        }
        auto context = make_tls_server(*tls);
        if (!context) {
            const std::array files{tls->cert_file, tls->key_file, tls->client_ca_file};
            return fail(
                {to_string(config::at_named_file(path, loaded.document, files, context.error()))});
        }
        access.tls = *std::move(context);
    }
    loaded.access = std::make_shared<const Access>(std::move(access));
    return loaded;
}

AccessFile::AccessFile(std::string path, std::function<void(std::string_view)> complain)
    : path_(std::move(path)), complain_(std::move(complain)) {
    load();
    if (!access_) throw std::runtime_error(fmt::format("{}", fmt::join(errors_, "\n")));
}

AccessFile::Stamp AccessFile::stamp_of(const std::string& file) {
    struct stat found{};
    if (::stat(file.c_str(), &found) != 0) return {};
    return {nanoseconds_of(found.st_mtim), nanoseconds_of(found.st_ctim), found.st_ino,
            found.st_size};
}

AccessPtr AccessFile::current() {
    const bool changed = std::ranges::any_of(
        seen_, [](const auto& file) { return stamp_of(file.first) != file.second; });
    if (changed) load();
    return access_;
}

void AccessFile::load() {
    // The stamps are taken before the files are read, so a change in between is noticed. The files
    // named until now count, too, because a file that can't be read names no others.
    std::vector<std::pair<std::string, Stamp>> before;
    for (const auto& [file, stamp] : seen_) before.emplace_back(file, stamp_of(file));
    if (before.empty() && !path_.empty()) before.emplace_back(path_, stamp_of(path_));
    auto loaded = load_access(path_);
    seen_.clear();
    for (const auto& file : loaded.files) {
        const auto known = std::ranges::find(before, file, &std::pair<std::string, Stamp>::first);
        // A file that is named for the first time may have changed since, so it is read once more.
        seen_.emplace_back(file, known == before.end() ? Stamp{} : known->second);
    }
    // Somebody may be writing the file at this moment. That must not let everybody in.
    const bool is_protected = access_ && (access_->tls || !access_->config.users.empty());
    if (is_protected && loaded.access && (*loaded.access)->config.is_empty) {
        loaded.access = std::unexpected(
            Errors{path_ + ": the file is empty now: write {} for plain HTTP without users"});
    }
    if (loaded.access) {
        access_ = *std::move(loaded.access);
        errors_.clear();
        return;
    }
    if (access_ && loaded.access.error() != errors_) {
        for (const auto& error : loaded.access.error()) complain_(error);
    }
    errors_ = std::move(loaded.access.error());
}

}  // namespace druidwatch::exporters
