#pragma once

#include <deque>
#include <map>
#include <set>

#include "incidents/incident.hpp"
#include "incidents/state_times.hpp"

namespace druidwatch::incidents {

struct ReportQuery {
    enum class Content {
        availability,
        lanes,      ///< availability, with spans and days
        list,       ///< of incidents and failovers
        incidents,  ///< the same, with the alerts and texts of each incident
        timeline,   ///< the same, with a timeline
    };

    WallTime from;
    WallTime to;
    Content content = Content::incidents;
    std::optional<std::string> cluster{};
};

struct PartReport {
    struct Span {
        WallTime from;
        WallTime to;
        PartState state;
    };
    static constexpr std::size_t most_spans = 1000;

    StateTimes times;
    std::vector<Span> spans;  ///< oldest first; the older ones of many are left out
    std::map<std::chrono::sys_days, StateTimes> days;
};

struct Failover {
    WallTime at;
    std::string tier;
    std::string from;
    std::string to;
    Duration gap;
};

struct FiredAlert {
    WallTime at;
    std::optional<WallTime> resolved;
    Tier tier;
    invariants::Severity severity;
    std::string name;
    std::string node;
};

struct TimelineEntry {
    WallTime at;
    std::string text;
    bool is_change = false;
};

/// What happened to one cluster in a period. All lists are ordered by time.
struct ClusterReport {
    history::ByPart<PartReport> parts;
    std::optional<double> objective;        ///< in percent. The history does not have it
    std::deque<IncidentBuilder> incidents;  ///< those that overlap the period, each of them whole
    /// These may reach beyond the period. `during` selects those of an incident.
    std::deque<Failover> failovers;
    std::deque<FiredAlert> alerts;
    std::deque<TimelineEntry> timeline;  ///< without the changes
    std::deque<cluster::Change> changes;
};

struct Report {
    ReportQuery query;
    std::map<std::string, ClusterReport> clusters{};
    bool from_memory = false;  ///< see `history::Found`
    /// The maintenance windows that began or ended in the period, by their ids.
    std::map<std::string, config::Maintenance> windows{};

    /// Adds a cluster of which nothing may be recorded.
    void include(const std::string& cluster);
};

/// The times between which an alert or a failover belongs to the incident.
std::pair<WallTime, WallTime> reach_of(const Incident& incident);

/// "DruidHaNoLeader (overlord)"
std::string name_in_timeline(std::string_view name, std::string_view tier, std::string_view node);

template <class T>
auto during(const Incident& incident, const std::deque<T>& all) {
    const auto [from, to] = reach_of(incident);
    return std::ranges::subrange(std::ranges::lower_bound(all, from, {}, &T::at),
                                 std::ranges::upper_bound(all, to, {}, &T::at));
}

/// Makes a report from events. It keeps no event, so a long period needs little memory.
class ReportBuilder {
  public:
    /// A state counts for this time at most. After that, the history must have lost events.
    static constexpr Duration longest_span = history::PartsChange::repeated_after + 1min;

    explicit ReportBuilder(ReportQuery query) : report_{std::move(query)} {}

    /// Takes the events in the order in which they were recorded, from `longest_span` before the
    /// period on. After a jump of the clock, that is not the order of their times.
    void take(const history::Event& event);

    /// `now`: until when the last states are known.
    Report finish(WallTime now) &&;

  private:
    struct Cluster {
        ClusterReport report;
        history::PartsChange parts;
        WallTime since;
        std::optional<IncidentBuilder> open;
        /// The last spans of each part. They are counted when no late finding can change them.
        history::ByPart<std::vector<PartReport::Span>> revisable;
        /// By tier, name and node; points into `report.alerts`.
        std::map<std::tuple<Tier, std::string, std::string>, FiredAlert*> firing;
        std::set<std::string> stopped;  ///< the processes whose start a timeline waits for
    };

    void change_parts(const std::string& name, Cluster& cluster, WallTime at,
                      const history::PartsChange& parts);
    void count(Cluster& cluster, WallTime until) const;
    void count(PartReport& part, PartReport::Span span) const;
    void keep_incident(Cluster& cluster) const;
    void take_window(const history::Event& event, const config::Maintenance& window);
    void take_alert(Cluster& cluster, const history::Event& event) const;
    void take_change(Cluster& cluster, const cluster::Change& change) const;
    bool is_wanted(const Cluster& cluster, WallTime at) const;

    Report report_;
    std::map<std::string, Cluster> clusters_;
};

}  // namespace druidwatch::incidents
