#pragma once

#include <functional>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <prometheus/metric_family.h>

#include "config/own_labels.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

struct Scrape;
class Samples;
class TextCache;

enum class Kind { gauge, counter, histogram };

std::string_view name_of(Kind kind);

using LabelNames = std::vector<std::string_view>;

/// Declares one metric. METRICS.md is written from the same declaration. Texts must be one line
/// without backslashes, because nothing escapes them.
struct Family {
    std::string_view name;
    Kind kind = Kind::gauge;
    std::string_view unit;
    LabelNames labels{};  ///< in alphabetical order
    std::string_view help;
    /// When the metric is absent: "while it is not known"; empty: never.
    std::string_view absent{};
    std::function<void(const Scrape& scrape, Samples& samples)> sample{};
};

/// Takes a part of a text. The part ends with a whole line.
using TakeLines = std::function<void(std::string_view)>;

/// Collects the series of one family. prometheus-cpp writes their lines, and this class fills in
/// the values, so that a `TextCache` can keep the lines. It passes the text on in parts, so memory
/// does not grow with the number of series.
class Samples {
  public:
    /// All arguments must outlive this object.
    Samples(const Family& declared, const config::OwnLabels& own, const TakeLines& take,
            TextCache* cache = nullptr);

    /// Passes on what was added since the last part. Call it after the last series.
    void flush();

    using LabelValues = std::initializer_list<std::string_view>;

    /// Adds one series. `values` are in the order of the declared labels. An empty label is left
    /// out, as Prometheus would.
    void add(LabelValues values, double value);
    void add(LabelValues values, const watch::Histogram& histogram);

    /// Adds a series for each of `states`, which are the values of one label.
    /// `current` gets 1, and the others get 0. `before` and `after` are the values of the
    /// labels before and after that one.
    void add_states(LabelValues before, std::span<const std::string_view> states,
                    std::string_view current, LabelValues after);

    /// Adds nothing if the value is not known.
    template <class Number>
    void add(LabelValues values, const std::optional<Number>& value) {
        if (value) add(values, static_cast<double>(*value));
    }

  private:
    void add_series(std::span<const std::string_view> values, std::span<const double> bounds = {});
    std::vector<prometheus::ClientMetric::Label> labels_of(std::size_t series) const;
    /// The lines of this part, with 0 for each value.
    std::string write_lines() const;

    const Family& declared_;
    const config::OwnLabels& own_;
    const TakeLines& take_;
    TextCache* cache_;
    // The series of this part.
    fmt::memory_buffer label_values_;              ///< one after the other
    std::vector<std::size_t> label_starts_{0};     ///< in `label_values_`, and its end
    std::vector<std::span<const double>> bounds_;  ///< by series; empty ones except for histograms
    std::vector<double> numbers_;                  ///< by line
    std::size_t hash_ = 0;                         ///< of all but the numbers
    bool is_first_part_ = true;
};

inline double to_seconds(std::chrono::nanoseconds duration) {
    return std::chrono::duration<double>(duration).count();
}

/// Seconds since the epoch.
inline double to_seconds(WallTime at) { return to_seconds(at.time_since_epoch()); }

}  // namespace druidwatch::exporters
