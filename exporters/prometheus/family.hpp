#pragma once

#include <functional>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

struct Scrape;
class Samples;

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

/// Writes the series of one family in Prometheus's format 0.0.4:
///
///     # HELP druid_ha_leader Whether the node leads.
///     # TYPE druid_ha_leader gauge
///     druid_ha_leader{druid_cluster="production",node="m1:8081",tier="overlord"} 1
///
/// A thousand nodes have 60,000 series. A client library would make an object of each series first,
/// which takes several times as much CPU time and memory.
class Samples {
  public:
    /// `take` gets the text in parts, and must outlive this object.
    Samples(const Family& declared, const TakeLines& take) : declared_(declared), take_(take) {}

    /// Passes on what was added since the last part. Call it after the last series.
    void flush();

    using LabelValues = std::initializer_list<std::string_view>;

    /// Adds one series. `values` are in the order of the declared labels. An empty label is left
    /// out, as Prometheus would.
    void add(LabelValues values, double value);
    void add(LabelValues values, const watch::Histogram& histogram);

    /// Adds a series for each of `states`, which are the values of one label. They must need no
    /// escapes. `current` gets 1, and the others get 0. `before` and `after` are the values of the
    /// labels before and after that one.
    void add_states(LabelValues before, std::span<const std::string_view> states,
                    std::string_view current, LabelValues after);

    /// Adds nothing if the value is not known.
    template <class Number>
    void add(LabelValues values, const std::optional<Number>& value) {
        if (value) add(values, static_cast<double>(*value));
    }

  private:
    static constexpr std::size_t part_size = 16 * 1024;

    void begin_series(std::size_t label_count);
    void add_labels(LabelValues values, std::size_t first_label);
    std::span<const std::string> labels_of_buckets(std::span<const double> bounds);
    void write_line(double value, std::string_view suffix, const auto&... labels);

    const Family& declared_;
    const TakeLines& take_;
    fmt::basic_memory_buffer<char, 2 * part_size> text_;
    /// The labels that the current series share, each with a comma at its end.
    fmt::memory_buffer labels_;
    std::vector<double> bounds_;              ///< of the last histogram
    std::vector<std::string> bucket_labels_;  ///< for `bounds_`
    bool has_series_ = false;
};

inline double to_seconds(std::chrono::nanoseconds duration) {
    return std::chrono::duration<double>(duration).count();
}

/// Seconds since the epoch.
inline double to_seconds(WallTime at) { return to_seconds(at.time_since_epoch()); }

}  // namespace druidwatch::exporters
