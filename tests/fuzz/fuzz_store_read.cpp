#include <boost/algorithm/string/replace.hpp>

#include "cluster/druid/store_read.hpp"
#include "fuzz/target.hpp"

namespace druidwatch::fuzz {
namespace {

std::string text_of_answer(int status, std::string_view body) {
    const auto read =
        parsed([&] { return cluster::parse_store_read(status, body); }, http_failures);
    return read ? read->error : read.error().answer;
}

}  // namespace

void examine(std::string_view bytes) {
    for (const int status : http_statuses) require_one_line(text_of_answer(status, bytes));

    // A driver may quote the connectURI in each of its messages.
    const std::string secret = "hunter2";
    const auto quoting = boost::replace_all_copy(std::string(bytes), ": ",
                                                 ": jdbc:mysql://db?password=" + secret + ' ');
    require(bytes.contains(secret) || !text_of_answer(500, quoting).contains(secret));
}

}  // namespace druidwatch::fuzz
