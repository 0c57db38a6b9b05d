#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace druidwatch::cluster {

/// A set of MySQL's transactions: "3e11fa47-…:1-5:7,\nb2c4…:tag:1-3". Sources (UUIDs of servers)
/// and tags are compared in lower case.
class GtidSet {
  public:
    /// A range of transactions with both ends included; 1 <= first <= last.
    struct Interval {
        std::uint64_t first;
        std::uint64_t last;

        bool operator==(const Interval&) const = default;
    };
    using Intervals = std::vector<Interval>;  ///< ascending, with a gap between any two

    /// nullopt if the text is not such a set. An empty text gives the empty set.
    static std::optional<GtidSet> parse(std::string_view text);

    bool empty() const { return sources_.empty(); }
    /// How many transactions are in it.
    std::uint64_t size() const;
    /// The transactions of this set that `other` does not have.
    GtidSet minus(const GtidSet& other) const;
    /// The transactions of this set that `source`, a server's UUID, did not write, under any tag.
    GtidSet without(std::string_view source) const;
    /// As MySQL writes it, on one line.
    std::string to_string() const;

    bool operator==(const GtidSet&) const = default;

  private:
    std::map<std::string, Intervals> sources_;  ///< by uuid, or uuid:tag
};

/// MariaDB's position: the last transaction of each replication domain, "0-1-38,1-2-5".
class GtidPosition {
  public:
    struct Last {
        std::uint32_t server;
        std::uint64_t sequence;

        bool operator==(const Last&) const = default;
    };
    using Domains = std::map<std::uint32_t, Last>;  ///< by the number of the domain

    GtidPosition() = default;
    explicit GtidPosition(Domains domains) : domains_(std::move(domains)) {}

    static std::optional<GtidPosition> parse(std::string_view text);

    const Domains& domains() const { return domains_; }
    /// The last transaction of this domain; nullptr if there is none.
    const Last* last_of(std::uint32_t domain) const;
    /// How many transactions of `other` this position has not reached, over all domains.
    std::uint64_t missing_of(const GtidPosition& other) const;
    /// As MariaDB writes it.
    std::string to_string() const;
    /// The sum of the sequence numbers. It grows with every transaction.
    std::uint64_t total() const;

    bool operator==(const GtidPosition&) const = default;

  private:
    Domains domains_;
};

}  // namespace druidwatch::cluster
