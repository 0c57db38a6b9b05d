#include "exporters/prometheus/family.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include <fmt/compile.h>

namespace druidwatch::exporters {
namespace {

bool must_be_escaped(char c) { return c == '\\' || c == '"' || c == '\n'; }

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
    if (std::isnan(value)) {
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

void Samples::add(LabelValues values, double value) {
    begin_family();
    set_labels(values);
    write_line("", "", value);
}

void Samples::add(LabelValues values, const watch::Histogram& histogram) {
    begin_family();
    set_labels(values);
    for (std::size_t i = 0; i < histogram.bounds.size(); ++i) {
        // A histogram without observations has bounds but no counts yet.
        const auto count = i < histogram.counts.size() ? histogram.counts[i] : 0;
        write_line("_bucket", fmt::format(FMT_COMPILE(R"(le="{}")"), histogram.bounds[i]),
                   static_cast<double>(count));
    }
    const auto total = static_cast<double>(histogram.total);
    write_line("_bucket", R"(le="+Inf")", total);
    write_line("_sum", "", histogram.sum);
    write_line("_count", "", total);
}

/// Writes what stands above the first series. A family without series is not in the text.
void Samples::begin_family() {
    if (std::exchange(has_series_, true)) return;
    const auto& [name, kind, unit, labels, help, absent, sample] = declared_;
    append(text_, "# HELP ", name, " ", help);
    if (!absent.empty()) append(text_, " Absent ", absent, ".");
    append(text_, "\n# TYPE ", name, " ", name_of(kind), "\n");
}

void Samples::set_labels(LabelValues values) {
    if (values.size() != declared_.labels.size()) {
        throw std::logic_error(fmt::format("{} has other labels than declared", declared_.name));
    }
    labels_.clear();
    auto name = declared_.labels.begin();
    for (const auto value : values) {
        const auto label = *name++;
        if (value.empty()) continue;
        if (labels_.size() > 0) labels_.push_back(',');
        const bool is_plain = std::ranges::none_of(value, must_be_escaped);
        append(labels_, label, "=\"", is_plain ? value : escape_label(value), "\"");
    }
}

/// `last_label` stands behind the labels of the series.
void Samples::write_line(std::string_view suffix, std::string_view last_label, double value) {
    const std::string_view labels(labels_.data(), labels_.size());
    append(text_, declared_.name, suffix);
    if (!labels.empty() && !last_label.empty()) {
        append(text_, "{", labels, ",", last_label, "}");
    } else if (!labels.empty() || !last_label.empty()) {
        append(text_, "{", labels, last_label, "}");
    }
    text_.push_back(' ');
    append_number(text_, value);
    text_.push_back('\n');
    if (text_.size() >= part_size) flush();
}

void Samples::flush() {
    take_({text_.data(), text_.size()});
    text_.clear();
}

}  // namespace druidwatch::exporters
