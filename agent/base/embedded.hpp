#pragma once

#include <span>
#include <string_view>

namespace druidwatch {

/// A file of the repository that cmake/embed.cmake has put into the binary.
struct EmbeddedFile {
    std::string_view name;  ///< its path in its folder: "page.js"
    std::string_view body;
    std::string_view hash;  ///< changes when the body changes
};

/// The files of exporters/web/page.
std::span<const EmbeddedFile> embedded_page();

/// One file of exporters/web/api: the description of the API.
std::span<const EmbeddedFile> embedded_api();

/// The files of alerts/runbooks. Their names have no ".md": "role/NoLeader". The index is "README".
std::span<const EmbeddedFile> embedded_runbooks();

}  // namespace druidwatch
