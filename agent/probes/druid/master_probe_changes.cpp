// The checks of `MasterProbe` about the settings that people change.

#include "base/answer_text.hpp"
#include "base/text.hpp"
#include "base/url.hpp"
#include "cluster/druid/permission.hpp"
#include "probes/druid/master_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::Change;

namespace {

/// The agent reads 5 kB in a second, because lookups may have many rows. A refusal lasts.
milliseconds pause_after_settings(const Result<net::HttpResponse>& response, milliseconds longest) {
    constexpr milliseconds shortest = 55s;  // four rounds
    if (!response) return response.error().reason == Reason::too_large ? longest : shortest;
    if (response->status == 403) return longest;
    return std::clamp(milliseconds(response->body.size() / 5), shortest, longest);
}

cluster::Role role_that_has(Change::Kind kind) {
    const bool is_of_overlord =
        kind == Change::Kind::supervisor || kind == Change::Kind::overlord_config;
    return is_of_overlord ? cluster::Role::overlord : cluster::Role::coordinator;
}

/// Sets what the answer itself does not say.
void complete(Change& change, const cluster::DruidView& druid) {
    using enum Change::Kind;
    change.tier = tier_of(role_that_has(change.kind));
    if (change.kind == compaction ||
        (change.kind == rules && change.subject != druid.data->default_rule))
        change.data_source = change.subject;
    if (const auto found = druid.ingestion->supervisors.find(change.subject);
        change.kind == supervisor && found != druid.ingestion->supervisors.end())
        change.data_source = found->second.data_source;
}

/// The Coordinator removes the rules and the compaction of a data source that is gone
/// (KillRules.java, KillCompactionConfig.java).
bool is_cleanup(const Change& change, const cluster::DruidView& druid) {
    return change.action == Change::Action::went && !change.data_source.empty() &&
           !druid.data->sources.contains(change.data_source);
}

}  // namespace

net::Task<void> MasterProbe::ask_coordinator_settings(Round& round) {
    if (!is_leading_coordinator()) co_return;
    // Until then, the request for the lookups would wait for the start of their manager.
    if (!roles_.front().answers_work) co_return settings_->ask_again_within(1s);
    co_await ask_settings(checks::compaction_config, Change::Kind::compaction, round);
    co_await ask_settings(checks::lookup_config, Change::Kind::lookup, round);
}

net::Task<void> MasterProbe::ask_overlord_settings(Round& round) {
    if (!dependencies().known_settings || !may_read_store() || !roles_.back().own_term()) co_return;
    const auto& druid = dependencies().view();
    const auto ids = dependencies().known_settings->next_specs(*druid.ingestion, druid.data_sources,
                                                               loop().now().mono);
    for (const auto& id : ids)
        co_await ask_settings(checks::supervisor_spec, Change::Kind::supervisor, round, id);
    co_await ask_settings(checks::overlord_config, Change::Kind::overlord_config, round);
}

net::Task<void> MasterProbe::ask_settings(const ChangeCheck& check, Change::Kind kind, Round& round,
                                          std::string supervisor) {
    if (loop().now().mono < next_settings_[&check] || !may_read_store()) co_return;
    auto what = check.request;
    const auto path =
        concatenate(what.path, supervisor.empty() ? "" : "/", url_encoded(supervisor));
    what.path = path;
    auto went = co_await gate().send(dependencies().caller, what, {.timeout = timeout()});
    if (!went) co_return;
    const auto& response = went->response;
    const auto status = response ? response->status : 0;
    if (supervisor.empty())
        next_settings_[&check] =
            loop().in(pause_after_settings(response, interval_of(check).interval));
    // The master has stopped leading, or the supervisor has just been terminated.
    if (status == 307 || status == 503 || (status == 404 && !supervisor.empty())) co_return;

    cluster::Observation<cluster::SeenChanges> seen{.asked = went->asked,
                                                    .answered = went->answered};
    const bool has_no_lookups = status == 404 && kind == Change::Kind::lookup;
    if (status == 200 || status == 204 || has_no_lookups) {
        const std::string_view body = has_no_lookups ? std::string_view() : response->body;
        cluster::KnownSettings::Reading reading{kind, body, {}, went->asked, std::move(supervisor)};
        auto found = co_await find_changes(std::move(reading));
        // The failure must not quote the body, which may have secrets and rows.
        seen.answer = found ? Result<cluster::SeenChanges>(*std::move(found))
                            : std::unexpected(unreadable("no JSON object"));
    } else {
        const auto needed =
            supervisor.empty() ? cluster::Permission::config_read : cluster::Permission::user;
        seen.answer = std::unexpected(response ? failure_of_answer(status, response->body, needed)
                                               : response.error());
    }
    if (!seen.answer) seen.answer.error().attempted = went->attempted;
    report(check, round, std::move(seen));
}

net::Task<void> MasterProbe::tell_changes(Change::Kind kind, const HttpExchange& went) {
    if (!dependencies().known_settings || !went.response || went.response->status != 200) co_return;
    // Druid always has default rules, so a Coordinator without rules has not read them yet.
    if (went.response->body == "{}") co_return;
    cluster::KnownSettings::Reading reading{kind, went.response->body, {}, went.asked};
    auto found = co_await find_changes(std::move(reading));
    if (!found || found->changes.empty()) co_return;
    emit({checks::changes_of_coordinator, target(),
          cluster::Observation<cluster::SeenChanges>{
              .asked = went.asked, .answered = went.answered, .answer = *std::move(found)}});
}

net::Task<std::optional<cluster::SeenChanges>> MasterProbe::find_changes(
    cluster::KnownSettings::Reading reading) {
    // A script may change the rules of all data sources.
    constexpr std::size_t most_authors = 5;
    const auto& druid = dependencies().view();
    const auto* master = druid.masters.find(target());
    // Two leaders may have different settings, and would seem to change them again and again.
    if (druid.claimants(role_that_has(reading.kind), loop().now().mono).size() > 1)
        co_return cluster::SeenChanges();
    if (const auto* told = master ? master->own_version.last_answer() : nullptr)
        reading.writer = told->answer->settings[0].shown;
    // The default of balancerComputeThreads depends on the cores of the leader.
    if (reading.kind == Change::Kind::coordinator_config && !reading.writer.empty())
        reading.writer += target();
    auto changes = dependencies().known_settings->take(reading);
    if (!changes) co_return std::nullopt;
    for (auto& change : *changes) complete(change, druid);
    std::erase_if(*changes, [&](const Change& one) { return is_cleanup(one, druid); });
    // All data sources share one audit log for their compaction.
    const bool are_authors_clear = reading.kind != Change::Kind::compaction || changes->size() == 1;
    for (auto& change : *changes | std::views::take(are_authors_clear ? most_authors : 0))
        co_await add_author(change);
    co_return cluster::SeenChanges{*std::move(changes)};
}

net::Task<void> MasterProbe::add_author(Change& change) {
    constexpr seconds margin{5};  // the offset of the leader's clock is not exact
    const auto* master = dependencies().view().masters.find(target());
    const auto* clock = master ? master->clock.last_answer() : nullptr;
    const auto ahead = clock ? clock->answer->ahead : 0s;
    const auto path =
        path_of_audit_log(change, *change.not_before + ahead - margin, change.at + ahead + margin);
    if (path.empty() || !may_read_store()) co_return;
    const cluster::CheckRequest what{
        .path = path, .max_body = 2 << 20, .cost = cluster::Cost::reads_store};
    auto went = co_await gate().send(dependencies().caller, what, {.timeout = timeout()});
    if (!went) co_return;
    const auto entry = observe(*std::move(went), cluster::parse_rule_change).answer;
    if (!entry || entry->at == WallTime()) co_return;
    change.at = std::max(*change.not_before, std::min(entry->at - ahead, change.at));
    change.not_before.reset();
    change.author = entry->author;
    change.comment = entry->comment;
}

}  // namespace druidwatch::probes::druid
