#include "exporters/prometheus/family.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <ostream>
#include <stdexcept>
#include <utility>

#include <boost/container_hash/hash.hpp>
#include <fmt/format.h>
#include <prometheus/text_serializer.h>

#include "exporters/prometheus/text_cache.hpp"

namespace druidwatch::exporters {

namespace {

/// Collects what prometheus-cpp writes. The library writes each character of a label separately,
/// and std::stringbuf is slow with that.
class TextBuffer : public std::streambuf {
  public:
    std::string text() const { return {text_.data(), text_.size()}; }

  private:
    std::streamsize xsputn(const char* bytes, std::streamsize count) override {
        count == 1 ? text_.push_back(*bytes) : text_.append(bytes, bytes + count);
        return count;
    }
    int_type overflow(int_type byte) override {
        text_.push_back(traits_type::to_char_type(byte));
        return byte;
    }

    fmt::basic_memory_buffer<char, 32 << 10> text_;
};

void append_sample_value(std::string& text, double value) {
    if (!std::isfinite(value)) {
        text += std::isnan(value) ? "NaN" : value < 0 ? "-Inf" : "+Inf";
        return;
    }
    std::array<char, 32> digits{};
    auto* const end = digits.data() + digits.size();
    // Most values are whole numbers, which take a tenth of the time.
    const bool is_whole = std::abs(value) < 1e15 && value == std::trunc(value);
    // 16 digits round the largest doubles up to infinity, and Prometheus would drop the scrape.
    const int precision = std::abs(value) < 1e308 ? 16 : 17;
    const auto written =
        is_whole ? std::to_chars(digits.data(), end, static_cast<std::int64_t>(value))
                 : std::to_chars(digits.data(), end, value, std::chars_format::general, precision);
    text.append(digits.data(), written.ptr);
}

/// Replaces the value of each line with the next one of `numbers`.
///
///     # TYPE druid_ha_healthy gauge
///     druid_ha_healthy{druid_cluster="eu"} 0
std::string with_numbers(std::string_view lines, std::span<const double> numbers,
                         bool with_comments) {
    std::string text;
    text.reserve(lines.size() + 16 * numbers.size());
    for (std::size_t next = 0; !lines.empty();) {
        const auto line = lines.substr(0, lines.find('\n') + 1);
        lines.remove_prefix(line.size());
        if (!line.starts_with('#')) {
            text += line.substr(0, line.rfind(' ') + 1);
            append_sample_value(text, numbers[next++]);
            text += '\n';
        } else if (with_comments) {
            text += line;
        }
    }
    return text;
}

}  // namespace

std::string_view name_of(Kind kind) {
    switch (kind) {
        case Kind::gauge:
            return "gauge";
        case Kind::counter:
            return "counter";
        case Kind::histogram:
            return "histogram";
    }
    std::unreachable();
}

Samples::Samples(const Family& declared, const config::OwnLabels& own, const TakeLines& take,
                 TextCache* cache)
    : declared_(declared), own_(own), take_(take), cache_(cache) {}

void Samples::add_series(std::span<const std::string_view> values, std::span<const double> bounds) {
    if (values.size() != declared_.labels.size())
        throw std::logic_error(fmt::format("{} has other labels than declared", declared_.name));
    auto hash = boost::hash_range(bounds.begin(), bounds.end());
    for (const auto value : values) boost::hash_combine(hash, std::hash<std::string_view>()(value));
    // The labels decide where a part begins, and not a count. So one new series changes only one
    // part, and the cache still has the parts after it.
    const std::size_t usual_series = 512 / (bounds.size() + 1);
    if (hash % usual_series == 0 || bounds_.size() >= 4 * usual_series) flush();
    boost::hash_combine(hash_, hash);
    for (const auto value : values) {
        label_values_.append(value);
        label_starts_.push_back(label_values_.size());
    }
    bounds_.push_back(bounds);
}

void Samples::add(LabelValues values, double value) {
    add_series(values);
    numbers_.push_back(value);
}

/// In the order of prometheus-cpp's lines: count, sum, the buckets, and the bucket +Inf.
void Samples::add(LabelValues values, const watch::Histogram& histogram) {
    add_series(values, histogram.bounds);
    const auto total = static_cast<double>(histogram.total);
    numbers_.insert(numbers_.end(), {total, histogram.sum});
    // A histogram without observations has bounds but no counts yet.
    for (std::size_t i = 0; i < histogram.bounds.size(); ++i)
        numbers_.push_back(i < histogram.counts.size() ? static_cast<double>(histogram.counts[i])
                                                       : 0);
    numbers_.push_back(total);
}

void Samples::add_states(LabelValues before, std::span<const std::string_view> states,
                         std::string_view current, LabelValues after) {
    std::vector<std::string_view> values(before.size() + 1 + after.size());
    std::ranges::copy(after, std::ranges::copy(before, values.begin()).out + 1);
    for (const auto state : states) {
        values[before.size()] = state;
        add_series(values);
        numbers_.push_back(state == current ? 1 : 0);
    }
}

std::vector<prometheus::ClientMetric::Label> Samples::labels_of(std::size_t series) const {
    const auto& names = declared_.labels;
    const auto starts = std::span(label_starts_).subspan(series * names.size());
    std::vector<prometheus::ClientMetric::Label> labels;
    labels.reserve(names.size());
    std::string_view cluster;
    for (std::size_t i = 0; i < names.size(); ++i) {
        const std::string_view value(label_values_.data() + starts[i], starts[i + 1] - starts[i]);
        if (names[i] == "druid_cluster") cluster = value;
        if (!value.empty()) labels.push_back({std::string(names[i]), std::string(value)});
    }
    for (const auto& [name, value] : own_.of(cluster)) {
        if (std::ranges::count(labels, name, &prometheus::ClientMetric::Label::name) == 0)
            labels.push_back({name, value});
    }
    return labels;
}

std::string Samples::write_lines() const {
    using Type = prometheus::MetricType;
    std::vector<prometheus::MetricFamily> families(1);
    auto& family = families.front();
    family.name = declared_.name;
    family.help = declared_.help;
    if (!declared_.absent.empty()) family.help += fmt::format(" Absent {}.", declared_.absent);
    family.type = declared_.kind == Kind::gauge     ? Type::Gauge
                  : declared_.kind == Kind::counter ? Type::Counter
                                                    : Type::Histogram;
    family.metric.resize(bounds_.size());
    for (std::size_t i = 0; i < bounds_.size(); ++i) {
        family.metric[i].label = labels_of(i);
        for (const auto bound : bounds_[i]) family.metric[i].histogram.bucket.push_back({0, bound});
    }
    TextBuffer buffer;
    std::ostream stream(&buffer);
    prometheus::TextSerializer().Serialize(stream, families);
    return buffer.text();
}

void Samples::flush() {
    if (bounds_.empty()) return;
    boost::hash_combine(hash_, std::hash<std::string_view>()(declared_.name));
    const auto lines =
        cache_ ? cache_->text_of(hash_, [this] { return write_lines(); }) : write_lines();
    // HELP and TYPE may stand only once.
    take_(with_numbers(lines, numbers_, std::exchange(is_first_part_, false)));
    label_values_.clear();
    label_starts_.resize(1);
    bounds_.clear();
    numbers_.clear();
    hash_ = 0;
}

}  // namespace druidwatch::exporters
