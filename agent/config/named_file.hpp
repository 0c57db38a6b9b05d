#pragma once

#include <span>
#include <string>

#include "config/values.hpp"
#include "config/yaml/document.hpp"

namespace druidwatch::config {

/// Makes an error of a complaint about the secret file at `path`. The error has the place in the
/// configuration file where `path` is named. `name` is the name of the configuration file, `text`
/// its content. The message repeats what stands at that place only if it can't be the secret
/// itself.
ConfigError error_of_named_file(const std::string& name, const Value& text, const std::string& path,
                                const Complaint& complaint);

/// Makes an error of `trouble`, which begins with one of the `paths` and a colon. The error has the
/// place in the configuration file where that path is named. If there is no such place, the error
/// is about the whole file.
ConfigError at_named_file(const std::string& name, const Value& text,
                          std::span<const std::string> paths, const std::string& trouble);

}  // namespace druidwatch::config
