#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include <boost/json.hpp>

#include "config/yaml/document.hpp"
#include "recording/past.hpp"

namespace druidwatch::recording {

/// Replaces every word that is not known to be harmless, and every address but loopback. Nobody can
/// list all the ways in which servers write names. A word gets the same new name everywhere, so a
/// replay raises the same alerts.
class Anonymizer {
  public:
    /// The names of clusters stay, because people and configurations refer to them.
    void keep(const std::string& text) { kept_.insert(text); }

    /// Call these for everything before `choose_names`, to collect the words, and again after it.
    std::string replaced(std::string_view text);
    void replace_in(boost::json::value& value, std::string_view key = {});

    /// The new names have the order of the old ones, because answers have sorted lists.
    void choose_names();

  private:
    struct Name {
        std::string order;  ///< the word with the character after it
        std::string other{};
    };

    void replace_in(config::Value& value);
    void expand_patterns(std::vector<config::Value>& entries) const;
    std::string replaced_word(std::string_view word, char next);
    const std::string& name_for(std::string_view word, char next);

    std::set<std::string, std::less<>> kept_;
    std::map<std::string, Name> names_;
    std::set<std::string> data_sources_;
};

/// Reads a recording twice, and gives its anonymous lines to `write`. Damage stays visible.
std::expected<void, std::string> anonymize(const Source& source,
                                           const std::function<void(const std::string&)>& write);

}  // namespace druidwatch::recording
