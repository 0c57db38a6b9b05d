#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace druidwatch::cli::discovering {

struct JavaProperties {
    std::map<std::string, std::string> values;  ///< in UTF-8
    /// What can't be understood, with its line. It has no text of the file, which may be a
    /// password.
    std::vector<std::string> problems;
};

/// Reads properties as java.util.Properties does, in UTF-8 like Druid's PropertiesModule.
///
///     ! a comment
///     druid.zk.paths.base : /caf\u00e9
///     druid.zk.service.host=zk1\:2181,zk2\:2181
JavaProperties parse_java_properties(std::string_view bytes);

}  // namespace druidwatch::cli::discovering
