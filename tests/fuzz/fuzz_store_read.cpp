#include "cluster/druid/store_read.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {

void examine(std::string_view bytes) {
    for (const int status : http_statuses) {
        const auto read =
            parsed([&] { return cluster::parse_store_read(status, bytes); }, http_failures);
        const auto& text = read ? read->error : read.error().answer;
        require_one_line(text);
        require(!text.contains("password=") && !text.contains("jdbc:"));
    }
}

}  // namespace druidwatch::fuzz
