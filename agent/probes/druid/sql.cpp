#include "probes/druid/sql.hpp"

#include <utility>

#include <fmt/format.h>

namespace druidwatch::probes::druid {

net::HttpRequest SqlEngine::request(const HttpTarget& http, std::string_view sql,
                                    milliseconds timeout) const {
    const auto* context = names_native_ ? R"(,"context":{"engine":"native"})" : "";
    return http.post_json("/druid/v2/sql", fmt::format(R"({{"query":"{}"{}}})", sql, context),
                          timeout);
}

net::Task<std::optional<HttpExchange>> SqlEngine::ask_system_table(BlockingRequestLimiter& gate,
                                                                   const HttpTarget& http,
                                                                   cluster::CheckRequest query,
                                                                   milliseconds timeout) {
    const auto ask = [&] {
        auto post = request(http, query.sql, timeout);
        post.max_body = query.max_body;
        return gate.ask(std::move(post));
    };
    auto went = co_await ask();
    const bool is_refused = went && went->response && went->response->status == 400 &&
                            went->response->body.contains("with SQL engine");
    if (!is_refused) co_return went;
    names_native_ = true;
    co_return co_await ask();
}

QueryGate::QueryGate(net::Loop& loop, net::HttpClient& client, milliseconds pause)
    : loop_(loop), client_(client), pause_(pause) {}

bool QueryGate::may_send() {
    std::erase_if(open_, [](const Open& one) { return one.request->response.has_value(); });
    if (open_.empty()) return true;
    return open_.size() < most_open &&
           loop_.now().mono >= open_.back().request->asked.mono + pause_;
}

net::Task<HttpExchange> QueryGate::ask(net::HttpRequest request) {
    // Queries that wait in another engine say nothing about this one.
    if (std::exchange(body_, request.body) != request.body) open_.clear();
    if (!may_send()) co_return open_.back().request->exchange(loop_.now());

    const auto timeout = std::exchange(request.deadline, BlockingRequestLimiter::max_wait);
    const auto sent = std::make_shared<OpenRequest>(loop_, request);
    auto task = loop_.start(OpenRequest::send(sent, client_, std::move(request)));
    co_await sent->answered.wait_until(loop_.in(timeout));
    if (!sent->response) open_.push_back({sent, std::move(task)});
    co_return sent->exchange(loop_.now());
}

void QueryGate::note_liveness(bool answers) {
    if (answers && !answers_) open_.clear();
    answers_ = answers;
}

}  // namespace druidwatch::probes::druid
