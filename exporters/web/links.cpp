#include "exporters/web/links.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/format.h>

#include "alerting/runbooks.hpp"
#include "base/url.hpp"

namespace druidwatch::exporters {
namespace {

std::string_view without_trailing_slashes(std::string_view url) {
    while (url.ends_with('/')) url.remove_suffix(1);
    return url;
}

/// Quotes a value for an Alertmanager matcher.
std::string quoted_value(std::string_view value) {
    std::string text = "\"";
    for (const char c : value) {
        if (c == '"' || c == '\\') text += '\\';
        text += c;
    }
    return text + '"';
}

}  // namespace

std::string silence_url(std::string_view alertmanager, const alerting::Alert& alert) {
    std::string matchers;
    for (const auto& [name, value] : alerting::labels_of(alert)) {
        matchers += fmt::format("{}{}={}", matchers.empty() ? "" : ", ", name, quoted_value(value));
    }
    return fmt::format("{}/#/silences/new?filter={}",
                       without_trailing_slashes(without_login(alertmanager)),
                       boost::urls::encode('{' + matchers + '}', boost::urls::unreserved_chars));
}

std::string runbook_url(std::string_view base, const alerting::Alert& alert) {
    if (base.empty() || !alert.runbook_of_owner.empty()) return alert.runbook_of_owner;
    return fmt::format("{}/{}{}", without_trailing_slashes(base),
                       invariants::runbook_of({alert.key.tier, alert.key.name}),
                       alerting::runbook_query(alert.key));
}

}  // namespace druidwatch::exporters
