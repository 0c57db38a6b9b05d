#include "cli/discover/address.hpp"

#include <fmt/format.h>

#include "base/url.hpp"

namespace druidwatch::cli::discovering {

config::Parsed<Address> parse_address(std::string_view text) {
    if (text.contains("://")) {
        auto url = config::parse_url(text);
        if (!url) return std::unexpected(std::move(url.error()));
        return Process{*std::move(url)};
    }

    std::error_code error;
    if (text.starts_with('/') || text.starts_with('.') || text.ends_with(".properties") ||
        std::filesystem::exists(text, error))
        return read_conf(text);
    if (auto ensemble = parse_ensemble(text)) return *std::move(ensemble);
    return std::unexpected(
        config::Complaint{fmt::format("`{}` is not an address", without_login(text)),
                          "write the URL of a Druid process (http://router:8888), a ZooKeeper "
                          "member (zk1:2181), or the path of Druid's folder conf"});
}

}  // namespace druidwatch::cli::discovering
