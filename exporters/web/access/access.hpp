#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "config/yaml/document.hpp"
#include "exporters/web/access/tls_server.hpp"
#include "exporters/web/access/web_config.hpp"

namespace druidwatch::exporters {

/// The rules by which clients may come in.
struct Access {
    WebConfig config;
    TlsContext tls;  ///< nullptr: plain HTTP
};

using AccessPtr = std::shared_ptr<const Access>;

/// The result of reading a web configuration file and the files that it names.
struct LoadedAccess {
    std::vector<std::string> files;  ///< all these files, also those that are missing
    config::Value document{};        ///< the text of the web configuration file
    /// The access; or all errors, one line each.
    std::expected<AccessPtr, std::vector<std::string>> access;
};

/// Reads the files now. Without a path, everybody may come in over plain HTTP.
LoadedAccess load_access(const std::string& path);

/// Gives the access of a web configuration file that may change at any time. If the file becomes
/// invalid, complains once and keeps the old access.
class AccessFile {
  public:
    /// Throws std::runtime_error with all errors, one line each.
    AccessFile(std::string path, std::function<void(std::string_view)> complain);

    /// The access by the files as they are now.
    AccessPtr current();

  private:
    /// Identifies the state of a file. It changes whenever the file is written or replaced.
    struct Stamp {
        std::int64_t modified = 0;  ///< in ns
        std::int64_t changed = 0;   ///< in ns; also changes when the file is renamed
        std::uint64_t inode = 0;
        std::int64_t size = -1;  ///< -1: the file is missing

        bool operator==(const Stamp&) const = default;
    };

    static Stamp stamp_of(const std::string& file);
    void load();

    std::string path_;
    std::function<void(std::string_view)> complain_;
    std::vector<std::pair<std::string, Stamp>> seen_;
    AccessPtr access_;
    std::vector<std::string> errors_;
};

}  // namespace druidwatch::exporters
