#include "config/named_file.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "config/yaml/codecs.hpp"

namespace druidwatch::config {
namespace {

/// Whether the text is an absolute path into a folder that exists and is not the root. Any other
/// text can be a secret, written where the path of its file belongs.
bool is_surely_a_path(const std::filesystem::path& text) {
    std::error_code ignored;
    return text.is_absolute() && text.parent_path() != "/" &&
           std::filesystem::is_directory(text.parent_path(), ignored);
}

/// Looks in a configuration file for the key, such as password_file, that names the file at `path`.
/// `name` is the name of the configuration file, `text` its content. Returns the value of the key,
/// or nullptr if no key names that file.
const Value* find_named_file(const std::string& name, const Value& text, const std::string& path) {
    for (const auto& [key, place, named] : text.entries) {
        const bool is_it = named.text == path || resolve_path(name, named.text) == path;
        if (key.ends_with("_file") && is_it) return &named;
        if (const auto* found = find_named_file(name, named, path)) return found;
    }
    for (const auto& item : text.items) {
        if (const auto* found = find_named_file(name, item, path)) return found;
    }
    return nullptr;
}

}  // namespace

ConfigError error_of_named_file(const std::string& name, const Value& text, const std::string& path,
                                const Complaint& complaint) {
    const auto* named = find_named_file(name, text, path);
    if (named == nullptr) return {name, 0, 0, complaint.message, complaint.remedy};
    auto message = complaint.message;
    if (is_surely_a_path(named->text) && !message.contains(named->text)) {
        message += ": " + named->text;
    }
    auto remedy = complaint.remedy;
    std::error_code ignored;
    if (std::filesystem::path(named->text).is_relative() && !named->text.starts_with("env:") &&
        !std::filesystem::exists(path, ignored)) {
        remedy += fmt::format(". A relative path starts at {}",
                              std::filesystem::absolute(name).parent_path().string());
    }
    return {name, named->place.line, named->place.column, std::move(message), std::move(remedy)};
}

ConfigError at_named_file(const std::string& name, const Value& text,
                          std::span<const std::string> paths, const std::string& trouble) {
    for (const auto& path : paths) {
        if (path.empty() || !trouble.starts_with(path + ":")) continue;
        const auto* named = find_named_file(name, text, path);
        if (named != nullptr) return {name, named->place.line, named->place.column, trouble, {}};
    }
    return {name, 0, 0, trouble, {}};
}

}  // namespace druidwatch::config
