#include "exporters/prometheus/text_cache.hpp"

#include <utility>

#include <boost/container_hash/hash.hpp>
#include <zlib.h>

namespace druidwatch::exporters {

namespace {

std::size_t hash_of(const prometheus::MetricFamily& family) {
    std::size_t hash = 0;
    const auto add = [&]<class... T>(const T&... values) {
        (boost::hash_combine(hash, std::hash<T>()(values)), ...);
    };
    add(family.name);
    for (const auto& series : family.metric) {
        for (const auto& label : series.label) add(label.name, label.value);
        const auto& [count, sum, buckets] = series.histogram;
        add(series.gauge.value, series.counter.value, count, sum);
        for (const auto& bucket : buckets) add(bucket.cumulative_count, bucket.upper_bound);
    }
    return hash;
}

/// Calls `compress` or `uncompress` of zlib. The result is empty if that fails.
std::string through_zlib(auto function, const std::string& input, uLongf most_bytes) {
    std::string output(most_bytes, '\0');
    const int status = function(reinterpret_cast<Bytef*>(output.data()), &most_bytes,
                                reinterpret_cast<const Bytef*>(input.data()), input.size());
    output.resize(status == Z_OK ? most_bytes : 0);
    output.shrink_to_fit();
    return output;
}

}  // namespace

std::string TextCache::text_of(const prometheus::MetricFamily& series,
                               const std::function<std::string()>& write) {
    const auto hash = hash_of(series);
    const bool is_unchanged = of_this_scrape_.insert(of_last_scrape_.extract(hash)).inserted;
    auto& entry = of_this_scrape_[hash];
    if (!is_unchanged) return write();
    auto text = through_zlib(::uncompress, entry.compressed, entry.size);
    if (text.empty()) {
        text = write();
        entry = {through_zlib(::compress, text, compressBound(text.size())), text.size()};
    }
    return text;
}

void TextCache::end_scrape() { of_last_scrape_ = std::exchange(of_this_scrape_, {}); }

}  // namespace druidwatch::exporters
