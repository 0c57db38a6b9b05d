#include "exporters/prometheus/family.hpp"

#include <algorithm>
#include <ostream>
#include <stdexcept>
#include <utility>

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
    : declared_(declared), own_(own), take_(take), cache_(cache) {
    using Type = prometheus::MetricType;
    auto& family = part_.front();
    family.name = declared.name;
    family.help = declared.help;
    if (!declared.absent.empty()) family.help += fmt::format(" Absent {}.", declared.absent);
    family.type = declared.kind == Kind::gauge     ? Type::Gauge
                  : declared.kind == Kind::counter ? Type::Counter
                                                   : Type::Histogram;
}

prometheus::ClientMetric& Samples::next_series(std::span<const std::string_view> values) {
    constexpr std::size_t series_in_a_part = 128;
    const auto& names = declared_.labels;
    if (values.size() != names.size())
        throw std::logic_error(fmt::format("{} has other labels than declared", declared_.name));
    if (count_ == series_in_a_part) flush();
    auto& all = part_.front().metric;
    if (count_ == all.size()) all.emplace_back().label.reserve(names.size());
    auto& series = all[count_++];
    std::size_t used = 0;
    const auto add_label = [&](std::string_view name, std::string_view value) {
        if (used == series.label.size()) series.label.emplace_back();
        series.label[used].name = name;
        series.label[used++].value = value;
    };
    std::string_view cluster;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i] == "druid_cluster") cluster = values[i];
        if (!values[i].empty()) add_label(names[i], values[i]);
    }
    for (const auto& [name, value] : own_.of(cluster)) {
        if (std::ranges::count(names, name) == 0) add_label(name, value);
    }
    series.label.resize(used);
    return series;
}

void Samples::add_value(std::span<const std::string_view> values, double value) {
    auto& series = next_series(values);
    series.gauge.value = series.counter.value = value;
}

void Samples::add(LabelValues values, double value) { add_value(values, value); }

void Samples::add(LabelValues values, const watch::Histogram& histogram) {
    auto& [count, sum, buckets] = next_series(values).histogram;
    count = histogram.total;
    sum = histogram.sum;
    buckets.clear();
    for (std::size_t i = 0; i < histogram.bounds.size(); ++i) {
        // A histogram without observations has bounds but no counts yet.
        buckets.push_back(
            {i < histogram.counts.size() ? histogram.counts[i] : 0, histogram.bounds[i]});
    }
}

void Samples::add_states(LabelValues before, std::span<const std::string_view> states,
                         std::string_view current, LabelValues after) {
    std::vector<std::string_view> values(before.size() + 1 + after.size());
    std::ranges::copy(after, std::ranges::copy(before, values.begin()).out + 1);
    for (const auto state : states) {
        values[before.size()] = state;
        add_value(values, state == current ? 1 : 0);
    }
}

void Samples::flush() {
    if (count_ == 0) return;
    part_.front().metric.resize(std::exchange(count_, 0));
    const auto write = [this] {
        TextBuffer buffer;
        std::ostream stream(&buffer);
        prometheus::TextSerializer().Serialize(stream, part_);
        return buffer.text();
    };
    const auto text = cache_ ? cache_->text_of(part_.front(), write) : write();
    std::string_view lines = text;
    // HELP and TYPE may stand only once.
    while (!is_first_part_ && lines.starts_with('#')) lines.remove_prefix(lines.find('\n') + 1);
    is_first_part_ = false;
    take_(lines);
}

}  // namespace druidwatch::exporters
