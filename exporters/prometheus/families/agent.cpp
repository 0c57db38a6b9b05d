#include "base/url.hpp"
#include "exporters/prometheus/scrape.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {
namespace {

using alerting::ReceiverStatus;

template <class Value>
auto per_alertmanager(Value value) {
    return [value](const Scrape& scrape, Samples& samples) {
        for (const auto& one : scrape.snapshot.alertmanagers) {
            samples.add({without_login(one.url)}, value(one));
        }
    };
}

}  // namespace

Subject agent_metrics() {
    return {
        .title = "The agent",
        .about = About::agent,
        .families =
            {
                {.name = "druidwatch_agent_info",
                 .unit = "1",
                 .labels = {"agent", "external_url"},
                 .help = "The agent's name, and the address of its page.",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         samples.add({scrape.snapshot.agent, scrape.snapshot.external_url}, 1);
                     }},
                {.name = "druidwatch_build_info",
                 .unit = "1",
                 .labels = {"version"},
                 .help = "The version of druidwatch.",
                 .sample = [](const Scrape& scrape,
                              Samples& samples) { samples.add({scrape.snapshot.version}, 1); }},
                {.name = "druidwatch_snapshot_timestamp_seconds",
                 .unit = "seconds",
                 .help = "When the values of this scrape were taken.",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         samples.add({}, to_seconds(scrape.snapshot.taken.wall));
                     }},
                {.name = "druidwatch_config_last_reload_successful",
                 .unit = "0 or 1",
                 .help = "Whether the last reload of the configuration succeeded.",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         samples.add({}, scrape.snapshot.config_status.errors.empty() ? 1 : 0);
                     }},
                {.name = "druidwatch_config_last_reload_success_timestamp_seconds",
                 .unit = "seconds",
                 .help = "When the configuration was last loaded successfully.",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         const auto& snapshot = scrape.snapshot;
                         samples.add({}, to_seconds(snapshot.config_status.reloaded.value_or(
                                             snapshot.started.wall)));
                     }},
                {.name = "druidwatch_certificate_expiry_timestamp_seconds",
                 .unit = "seconds",
                 .labels = {"holder", "side"},
                 .help = "The earliest end in the chain of a server outside of the clusters, such "
                         "as an Alertmanager, or of the agent's certificate for it.",
                 .absent = "without TLS",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         for (const auto& one : scrape.snapshot.other_certificates.ends)
                             samples.add({one.holder, one.side()},
                                         static_cast<double>(one.first_end));
                     }},
                {.name = "druidwatch_certificates_expiring",
                 .unit = "certificates",
                 .help = "How many certificates outside of the clusters should have been renewed "
                         "by now.",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         samples.add({}, static_cast<double>(std::ranges::count_if(
                                             scrape.snapshot.other_certificates.ends,
                                             &CertificateEnd::is_expiring)));
                     }},
                {.name = "druidwatch_peer_up",
                 .unit = "0 or 1",
                 .labels = {"peer"},
                 .help = "Whether another agent of `alerting.peers` answers this one.",
                 .absent = "before it was asked",
                 .sample =
                     [](const Scrape& scrape, Samples& samples) {
                         for (const auto& peer : scrape.snapshot.peers) {
                             samples.add({peer.peer}, peer.answers);
                         }
                     }},
            },
    };
}

Subject notification_metrics() {
    return {
        .title = "Notifications",
        .about = About::agent,
        .families =
            {
                {.name = "druidwatch_notifications_total",
                 .kind = Kind::counter,
                 .unit = "alerts",
                 .labels = {"alertmanager"},
                 .help =
                     "Alerts that were sent to an Alertmanager, whether it accepted them or not.",
                 .sample = per_alertmanager([](const ReceiverStatus& one) {
                     return static_cast<double>(one.sent + one.failed);
                 })},
                {.name = "druidwatch_notification_failures_total",
                 .kind = Kind::counter,
                 .unit = "alerts",
                 .labels = {"alertmanager"},
                 .help = "Alerts that an Alertmanager did not accept.",
                 .sample = per_alertmanager(
                     [](const ReceiverStatus& one) { return static_cast<double>(one.failed); })},
                {.name = "druidwatch_notifications_waiting",
                 .unit = "alerts",
                 .labels = {"alertmanager"},
                 .help = "Alerts whose current state an Alertmanager has not accepted yet.",
                 .sample = per_alertmanager(
                     [](const ReceiverStatus& one) { return static_cast<double>(one.waiting); })},
                {.name = "druidwatch_alertmanager_up",
                 .unit = "0 or 1",
                 .labels = {"alertmanager"},
                 .help = "Whether an Alertmanager accepted the last alerts that were sent to it.",
                 .absent = "before the first alert was sent to it",
                 .sample = per_alertmanager([](const ReceiverStatus& one) {
                     return one.sent + one.failed == 0 ? std::nullopt
                                                       : std::optional(one.last_error.empty());
                 })},
            },
    };
}

}  // namespace druidwatch::exporters
