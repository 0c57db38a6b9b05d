#include "exporters/prometheus/family.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <stdexcept>

#include <fmt/compile.h>

namespace druidwatch::exporters {
namespace {

constexpr bool must_be_escaped(char c) { return c == '\\' || c == '"' || c == '\n'; }

bool needs_escapes(std::string_view value) {
    static constexpr auto table = [] {
        std::array<bool, 256> all{};
        for (std::size_t c = 0; c < all.size(); ++c) all[c] = must_be_escaped(static_cast<char>(c));
        return all;
    }();
    // Labels are short. So a table is faster than instructions that check many bytes at once.
    bool needs = false;
    for (const char c : value) needs |= table[static_cast<unsigned char>(c)];
    return needs;
}

std::string_view contents_of(const auto& buffer) { return {buffer.data(), buffer.size()}; }

/// Appends texts to a buffer of fmt. It looks only once whether they fit.
void append(auto& buffer, const auto&... texts) {
    const auto before = buffer.size();
    buffer.resize((before + ... + std::string_view(texts).size()));
    auto* end = buffer.data() + before;
    ((end = std::ranges::copy(std::string_view(texts), end).out), ...);
}

std::string escape_label(std::string_view value) {
    std::string text;
    for (const char c : value) {
        if (must_be_escaped(c)) text += '\\';
        text += c == '\n' ? 'n' : c;
    }
    return text;
}

void append_number(auto& text, double value) {
    if (value == 0 || value == 1) {
        text.push_back(value == 0 ? '0' : '1');
    } else if (std::isnan(value)) {
        append(text, "NaN");
    } else if (std::isinf(value)) {
        append(text, value > 0 ? "+Inf" : "-Inf");
    } else if (std::abs(value) < 1e15 && value == std::trunc(value)) {
        // Most values are whole numbers, which are written much faster as such.
        const fmt::format_int whole(static_cast<std::int64_t>(value));
        append(text, std::string_view(whole.data(), whole.size()));
    } else {
        fmt::format_to(fmt::appender(text), FMT_COMPILE("{}"), value);
    }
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

/// Writes one series. Joined together, `labels` are empty or end with a comma.
void Samples::write_line(double value, std::string_view suffix, const auto&... labels) {
    append(text_, declared_.name, suffix, "{", labels...);
    const bool has_labels = contents_of(text_).ends_with(',');
    text_.resize(text_.size() - 1);  // removes the last comma, or else the brace
    if (has_labels) text_.push_back('}');
    text_.push_back(' ');
    append_number(text_, value);
    text_.push_back('\n');
    if (text_.size() >= part_size) flush();
}

void Samples::add(LabelValues values, double value) {
    begin_series(values.size());
    add_labels(values, 0);
    write_line(value, "", contents_of(labels_));
}

void Samples::add(LabelValues values, const watch::Histogram& histogram) {
    begin_series(values.size());
    add_labels(values, 0);
    const auto labels = contents_of(labels_);
    const auto buckets = labels_of_buckets(histogram.bounds);
    for (std::size_t i = 0; i < buckets.size(); ++i) {
        // A histogram without observations has bounds but no counts yet.
        const auto count = i < histogram.counts.size() ? histogram.counts[i] : 0;
        write_line(static_cast<double>(count), "_bucket", labels, buckets[i]);
    }
    const auto total = static_cast<double>(histogram.total);
    write_line(total, "_bucket", labels, R"(le="+Inf",)");
    write_line(histogram.sum, "_sum", labels);
    write_line(total, "_count", labels);
}

void Samples::add_states(LabelValues before, std::span<const std::string_view> states,
                         std::string_view current, LabelValues after) {
    begin_series(before.size() + 1 + after.size());
    add_labels(before, 0);
    append(labels_, declared_.labels[before.size()], "=\"");
    const auto state_at = labels_.size();
    append(labels_, "\",");
    add_labels(after, before.size() + 1);
    const auto labels = contents_of(labels_);
    for (const auto state : states) {
        write_line(state == current ? 1 : 0, "", labels.substr(0, state_at), state,
                   labels.substr(state_at));
    }
}

/// Before the first series, it writes the help and the type. So a family without series is not in
/// the text.
void Samples::begin_series(std::size_t label_count) {
    const auto& [name, kind, unit, labels, help, absent, sample] = declared_;
    if (label_count != labels.size()) {
        throw std::logic_error(fmt::format("{} has other labels than declared", name));
    }
    labels_.clear();
    if (std::exchange(has_series_, true)) return;
    append(text_, "# HELP ", name, " ", help);
    if (!absent.empty()) append(text_, " Absent ", absent, ".");
    append(text_, "\n# TYPE ", name, " ", name_of(kind), "\n");
}

/// `first_label` is the index of the declared label that gets the first value.
void Samples::add_labels(LabelValues values, std::size_t first_label) {
    auto index = first_label;
    for (const auto value : values) {
        const auto name = declared_.labels[index++];
        if (value.empty()) continue;
        append(labels_, name, "=\"", needs_escapes(value) ? escape_label(value) : value, "\",");
    }
}

/// Returns `le="0.005",` and so on. The histograms of a family mostly have the same bounds, so it
/// keeps the last result.
std::span<const std::string> Samples::labels_of_buckets(std::span<const double> bounds) {
    if (!std::ranges::equal(bounds, bounds_)) {
        bounds_.assign(bounds.begin(), bounds.end());
        bucket_labels_.clear();
        for (const auto bound : bounds) bucket_labels_.push_back(fmt::format(R"(le="{}",)", bound));
    }
    return bucket_labels_;
}

void Samples::flush() {
    take_(contents_of(text_));
    text_.clear();
}

}  // namespace druidwatch::exporters
