#pragma once

#include "cluster/data/size_answers.hpp"

namespace druidwatch::cluster {

/// How much of one data source is loaded.
struct Amount {
    std::optional<std::int64_t> bytes{};  ///< nullopt: not measured yet, or hidden from the agent
    seconds span{};                       ///< from its oldest to its newest segment
    double percent = 100;                 ///< of its used segments
    bool has_drop_rule = false;

    bool operator==(const Amount&) const = default;
};
BOOST_DESCRIBE_STRUCT(Amount, (), (bytes, span, percent, has_drop_rule))

/// The data sources that have used segments.
struct Inventory {
    WallTime at{};
    ByDataSource<Amount> sources{};

    bool operator==(const Inventory&) const = default;
};
BOOST_DESCRIBE_STRUCT(Inventory, (), (at, sources))

/// A data source that has lost most of its data.
struct Shrink {
    WallTime since{};
    Amount before{};
    std::optional<Amount> left{};  ///< nullopt: it has no used segment
    bool matters = false;          ///< the file names it, or it was large
    bool is_confirmed = false;

    bool operator==(const Shrink&) const = default;
};
BOOST_DESCRIBE_STRUCT(Shrink, (), (since, before, left, matters, is_confirmed))

/// Compares the data sources with those of 15 to 30 minutes ago, and keeps those that have shrunk.
///
/// Druid calls a segment missing only while the segment is used. After a wrong drop rule, or with
/// an empty database, nothing is missing for Druid. All times are of the wall clock, because the
/// agent stores this for its next start.
struct SizeHistory {
    /// A data source that has lived for a shorter time is not compared.
    static constexpr milliseconds rotated_after = 15min;
    /// Until the next list of servers, a Historical that has left looks like a deletion.
    static constexpr milliseconds confirmed_after = 20s;
    // Druid does not tell whether a deletion was intended. So a shrink ends after these times.
    static constexpr milliseconds shrink_lasts = 1h;
    static constexpr milliseconds total_loss_lasts = 6h;

    Inventory earlier{};  ///< what is compared with
    Inventory later{};    ///< takes the place of `earlier` at the next rotation
    ByDataSource<Shrink> shrunk{};
    /// After nearly all data sources have shrunk: the bytes that they have lost. Else 0.
    double total_loss = 0;
    RuleChange last_change{};  ///< of the rules of the largest data source that has shrunk

    /// `named`: the data sources of the file.
    void take(const Inventory& now, const std::vector<std::string>& named);

    bool is_empty() const { return later.at == WallTime{}; }
    bool is_total_loss_confirmed(WallTime now) const;
    /// The confirmed shrinks that a person must know of, the largest first.
    std::vector<std::pair<std::string, Shrink>> to_tell(WallTime now) const;
    /// The largest such shrink that is not confirmed yet; else nullptr.
    const std::pair<const std::string, Shrink>* unconfirmed() const;

    bool operator==(const SizeHistory&) const = default;

  private:
    void follow_shrinks(const Inventory& now);
    void find_shrinks(const Inventory& now, const std::vector<std::string>& named);
    void follow_total_loss(const Inventory& now);
    bool is_told(const Shrink& shrink) const { return shrink.matters || total_loss > 0; }
    bool is_over(const Shrink& shrink, WallTime now) const;
};
BOOST_DESCRIBE_STRUCT(SizeHistory, (), (earlier, later, shrunk, total_loss, last_change))

}  // namespace druidwatch::cluster
