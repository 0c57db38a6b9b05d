#include "cluster/druid/permission.hpp"

#include "base/answer_text.hpp"

namespace druidwatch::cluster {
namespace {

std::string_view missing_right(Permission needed) {
    switch (needed) {
        case Permission::none:
            return "Druid needs no permission for this: a proxy in front of it refuses the request";
        case Permission::user:
            return "the user of druid.basic_auth needs more permissions";
        case Permission::state_read:
            return "the user of druid.basic_auth needs READ on the resource STATE of type STATE";
        case Permission::sys_servers:
            return "the user of druid.basic_auth needs READ on the resource STATE of type STATE; "
                   "with druid.sql.planner.authorizeSystemTablesDirectly=true, it also needs READ "
                   "on the resource servers of type SYSTEM_TABLE";
        case Permission::config_read:
            return "the user of druid.basic_auth needs READ on the resource CONFIG of type CONFIG";
    }
    return {};
}

Lack lack_of(Permission needed) {
    if (needed == Permission::state_read) return Lack::read_state;
    if (needed == Permission::config_read) return Lack::read_config;
    return needed == Permission::sys_servers ? Lack::read_sys_servers : Lack::unknown;
}

// A single sign-on redirects to its login page with 302 or 303, and a load balancer redirects to
// HTTPS with any of these. Druid itself redirects to the leader with 307.
bool is_redirect_of_a_proxy(int status) {
    return status == 301 || status == 302 || status == 303 || status == 308;
}

}  // namespace

Failure failure_of_answer(int status, std::string_view body, Permission needed) {
    auto failure = failure_of_status(status, body);
    if (status == 401) {
        failure.answer += "; set druid.basic_auth, or correct it, in druidwatch's configuration";
    } else if (is_redirect_of_a_proxy(status)) {
        failure.reason = Reason::authentication;
        failure.answer = "HTTP " + std::to_string(status) +
                         ": redirected, perhaps to HTTPS or to a login page; correct the URL, or "
                         "set druid.basic_auth, in druidwatch's configuration";
    } else if (status == 403) {
        failure.answer += "; ";
        failure.answer += missing_right(needed);
        failure.lack = lack_of(needed);
    }
    return failure;
}

}  // namespace druidwatch::cluster
