#include "exporters/prometheus/text_cache.hpp"

#include <utility>

#include "exporters/gzip.hpp"

namespace druidwatch::exporters {

void TextCache::begin_scrape(const config::OwnLabels& labels) {
    of_last_scrape_ = std::exchange(of_this_scrape_, {});
    if (std::exchange(labels_, labels) != labels) of_last_scrape_.clear();
}

std::string TextCache::text_of(std::size_t key, const std::function<std::string()>& write) {
    const bool is_known = of_this_scrape_.insert(of_last_scrape_.extract(key)).inserted;
    if (is_known) return gunzip(of_this_scrape_[key].compressed, of_this_scrape_[key].size);
    auto text = write();
    auto& entry = of_this_scrape_[key] = {gzip(text), text.size()};
    entry.compressed.shrink_to_fit();
    return text;
}

}  // namespace druidwatch::exporters
