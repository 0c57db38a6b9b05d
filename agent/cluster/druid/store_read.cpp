#include "cluster/druid/store_read.hpp"

#include <utility>

#include <boost/algorithm/string/replace.hpp>

#include "base/answer_text.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace {

/// The message of the innermost exception.
std::string cause_in(std::string_view title) {
    constexpr std::string_view after_class = "Exception: ";
    constexpr std::size_t longest = 200;
    // JDBI appends the statement, and MariaDB's driver a long hint.
    title = title.substr(0, std::min(title.find(" [statement:"), title.find(" Current charset")));
    if (const auto at = title.rfind(after_class); at != std::string_view::npos)
        title.remove_prefix(at + after_class.size());
    std::string cause(title);
    boost::replace_all(cause, "&quot;", "\"");
    boost::replace_all(cause, "&apos;", "'");
    if (cause.ends_with('.')) cause.pop_back();
    return excerpt(cause, longest);
}

}  // namespace

Result<StoreRead> parse_store_read(int status, std::string_view body) {
    using enum StoreRead::Status;
    if (status == 200 && trimmed(body) == "[]") return StoreRead{succeeded};
    if (status == 200 || status == 404) return StoreRead{not_offered};
    if (status == 403) return StoreRead{forbidden};
    const auto title = excerpt(body, 1000);
    if (status == 500 && (title.contains(".jdbi.") || title.contains("SQLException")))
        return StoreRead{failed, cause_in(title)};
    return std::unexpected(failure_of_answer(status, title, Permission::config_read));
}

std::string describe(const StoreRead& read) {
    switch (read.status) {
        case StoreRead::Status::succeeded:
            return "reads the metadata store";
        case StoreRead::Status::failed:
            return read.error;
        case StoreRead::Status::forbidden:
            return "needs READ on the resource CONFIG";
        case StoreRead::Status::not_offered:
            return "not offered at this address";
    }
    std::unreachable();
}

}  // namespace druidwatch::cluster
