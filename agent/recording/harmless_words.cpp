#include "recording/harmless_words.hpp"

#include <regex>
#include <set>

#include "base/text.hpp"
#include "cluster/all_checks.hpp"
#include "config/sections/sections.hpp"
#include "invariants/catalog.hpp"
#include "recording/frame_reader.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::recording {

namespace {

// The rules compare answers with these words. A replay would differ without them.
constexpr std::string_view words_of_druid =
    "coordinator overlord broker router historical middle_manager indexer peon _coordinator "
    "_overlord _default _default_tier historicalmanagementduties indexingserviceduties "
    "metadatastoremanagementduties compactsegmentsduties curator k8s consul derby utc localhost "
    "index index_parallel index_hadoop query_controller __query_select __query_export "
    "jdbc http https api v1 v2 sql loadqueue simple workers get post";
constexpr std::string_view words_of_databases =
    "replication loadbalance sequential aurora failover targetservertype loadbalancehosts "
    "failoverreadonly preferprimary host port user dbname sslmode sslrootcert sslcert sslkey "
    "sslcrl sslsni ssl_min_protocol_version channel_binding gssencmode krbsrvname disable allow "
    "prefer require verify-ca verify-full system streaming catchup startup backup async potential "
    "sync quorum walreceiver pg_basebackup receiving waiting connecting running starting stopping "
    "stopped restarting online offline recovering synced donor initialized not yet accepting "
    "connections";
constexpr std::string_view words_of_agent =
    "pending firing resolved alertname mntr srvr adminserver ensemble env true false";
// With these, the usual errors stay readable.
constexpr std::string_view words_of_errors =
    "access accepted address after authentication available bad bytes cannot certificate closed "
    "connect connection could denied destination determine does error exception exist failed fatal "
    "files forbidden found gateway grant handshake html body h1 internal invalid known look many "
    "memory message min ms network open out password peer permission query read refused request "
    "reset route s h server service shutting ssl timed timeout too unable unauthorized unavailable "
    "unexpectedly unreachable unreadable up whitelist";

/// Collects the words of the checks, the catalog and the configuration. So a new one needs no
/// change here.
class Vocabulary {
  public:
    Vocabulary() {
        for (const auto text :
             {words_of_druid, words_of_databases, words_of_agent, words_of_errors})
            add(text);
        for (const auto name : input_names) add(name);
        add_keys(config::config_codec().keys.all());
        for (const auto& row : invariants::catalog()) {
            add_alert(row.id.name, row.summary);
            add(row.if_intermittent.summary);
        }
        for (const auto& alert : invariants::agent_alerts()) add_alert(alert.name, alert.summary);
        cluster::for_each_check([this]<class Node, class T>(const cluster::Check<Node, T>& check) {
            for (const auto text : {check.id, check.title, check.request.path}) add(text);
            add_enumerators<T>();
        });
        add_enumerators<Failure>();
        add_enumerators<cluster::Trigger>();
        add_enumerators<cluster::NodeList>();
        add_enumerators<cluster::KubernetesView>();
        add_enumerators<cluster::KnownSpares>();
        add_enumerators<cluster::SizeHistory>();
        add_enumerators<watch::PeerUpdate>();
    }

    bool has(std::string_view word) const { return words_.contains(lower_case(word)); }

  private:
    void add(std::string_view text) {
        static const std::regex word(R"([\w-]+)");
        for (std::cregex_iterator at(text.data(), text.data() + text.size(), word), end; at != end;
             ++at)
            words_.insert(lower_case(at->str()));
    }

    void add_alert(std::string_view name, std::string_view summary) {
        add(name);
        add(invariants::alert_name(name));
        add(summary);
    }

    void add_keys(const std::vector<config::KeyDescription>& keys) {
        for (const auto& key : keys) {
            add(key.name);
            add(key.fallback);
            add(key.expected.substr(0, key.expected.find('"')));  // without an example
            add(key.help);
            add_keys(key.keys.all());
        }
    }

    template <class T>
    void add_enumerators() {
        if constexpr (HasNames<T>) {
            boost::mp11::mp_for_each<boost::describe::describe_enumerators<T>>(
                [&](auto value) { add(value.name); });
        } else if constexpr (HasFields<T>) {
            boost::mp11::mp_for_each<FieldsOf<T>>([&](auto field) {
                add_enumerators<std::remove_cvref_t<decltype(std::declval<T>().*field.pointer)>>();
            });
        } else if constexpr (IsMap<T>) {
            add_enumerators<typename T::key_type>();
            add_enumerators<typename T::mapped_type>();
        } else if constexpr (IsOptional<T>) {
            add_enumerators<std::remove_cvref_t<decltype(*std::declval<T>())>>();
        } else if constexpr (IsList<T>) {
            add_enumerators<typename T::value_type>();
        }
    }

    std::set<std::string> words_;
};

}  // namespace

bool is_harmless(std::string_view word) {
    static const Vocabulary vocabulary;
    static const std::regex number(
        R"(-?\d*(-\d+){0,2})"                              // also a date, or a range of GTIDs
        R"(|(\d+(ms|s|m|h|d|w|y|B|[KMGT]iB))+)"            // a duration or a size
        R"(|\d{4}-\d\d-\d\dT\d\d|\d+Z)"                    // parts of a time
        R"(|\d[0-9A-Z]{4})"                                // an SQLSTATE
        R"(|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})");  // the UUID in a GTID
    return vocabulary.has(word) ||
           (word.size() <= 40 && std::regex_match(word.begin(), word.end(), number));
}

}  // namespace druidwatch::recording
