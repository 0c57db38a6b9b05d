#include "exporters/web/api/remedies.hpp"

#include <utility>

namespace druidwatch::exporters {
namespace {

std::string_view permission(const cluster::CheckId& asked) {
    if (asked.node == cluster::whole_ensemble) {
        return "Set digest in the zookeeper section of this cluster to a user that may read "
               "Druid's znodes. For an x509 ACL, use Druid's certificate in tls. For a sasl ACL, "
               "list the masters and Brokers under druid.";
    }
    if (asked.check.tier == Tier::zookeeper) {
        return "Add the command to 4lw.commands.whitelist of this member, or configure its "
               "AdminServer under admin.";
    }
    if (asked.check.tier == Tier::router) {
        return "Set druid.router.managementProxy.enabled=true on the Router. If it is set, give "
               "the monitoring user the permissions that docs/druid.md lists.";
    }
    if (asked.check.tier == Tier::metadata) {
        return "Check that dbname is correct. Give the monitoring role the grants that "
               "docs/databases.md lists.";
    }
    return "Give the monitoring user the permissions that docs/druid.md lists.";
}

std::string_view credentials(Tier tier) {
    if (tier == Tier::zookeeper) return "Check digest in the zookeeper section of this cluster.";
    if (tier == Tier::metadata) {
        return "Check user and password_file of metadata_store, and pg_hba.conf on PostgreSQL.";
    }
    return "Check basic_auth of druid: its user name and password_file. If Druid uses Kerberos or "
           "tokens, check kerberos or oauth2.";
}

std::string_view tls_files(Tier tier) {
    if (tier == Tier::metadata) {
        return "Check sslmode, sslrootcert, sslcert and sslkey in nodes and endpoint of "
               "metadata_store.";
    }
    return "Check http:// or https:// in its URL, and tls of this tier. ca_file must have the CA "
           "of "
           "the server's certificate. The server must accept the certificate in cert_file.";
}

}  // namespace

std::string_view remedy(const cluster::CheckId& asked, Reason reason) {
    switch (reason) {
        case Reason::not_allowed:
            return permission(asked);
        case Reason::authentication:
            return credentials(asked.check.tier);
        case Reason::tls:
            return tls_files(asked.check.tier);
        case Reason::expired:
            return "Renew the server's certificate, then restart the server.";
        case Reason::too_large:
            return "The answer is above a limit of druidwatch. Check that the address leads to the "
                   "right server. If it does, report the size of your cluster to the project.";
        case Reason::unreachable:
            return "Check that this agent can resolve the name and has a route to the address.";
        case Reason::refused:
        case Reason::timed_out:
        case Reason::reset:
        case Reason::closed:
        case Reason::exhausted:
        case Reason::starting_up:
        case Reason::unavailable:
        case Reason::protocol:
        case Reason::local:
            return {};
    }
    std::unreachable();
}

}  // namespace druidwatch::exporters
