#include "invariants/certificates.hpp"

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"
#include "config/values.hpp"

namespace druidwatch::invariants {

namespace {

std::string holder_of(const CertificateEnd& end) {
    return end.is_own ? fmt::format("this agent ({})", end.holder) : end.holder;
}

}  // namespace

std::string describe_end(const CertificateEnd& end) {
    const WallTime at(seconds(end.is_expiring() ? end.expiring_at : end.first_end));
    return fmt::format("the {} of {} ends at {}",
                       end.expiring_authority.empty()
                           ? "certificate"
                           : fmt::format("CA `{}`", end.expiring_authority),
                       holder_of(end), config::print_wall_time(at));
}

Verdict are_certificates_renewed(const Certificates& certificates, WallTime now) {
    constexpr std::size_t most_lines = 20;
    std::vector<CertificateEnd> expiring;
    std::ranges::copy_if(certificates.ends, std::back_inserter(expiring),
                         &CertificateEnd::is_expiring);
    if (expiring.empty()) return holds();
    std::ranges::sort(expiring, {},
                      [](const auto& one) { return std::tie(one.expiring_at, one.holder); });
    cluster::EvidenceList evidence;
    std::vector<std::string> others;
    for (const auto& one : expiring) {
        if (!evidence.empty()) others.push_back(holder_of(one));
        if (evidence.size() < most_lines) evidence.push_back({one.holder, describe_end(one), now});
    }
    auto text =
        fmt::format("New TLS connections will fail when {}.", describe_end(expiring.front()));
    if (!others.empty())
        text += fmt::format(" Also renew the certificates of {}.", enumerate_some(others));
    return violated(std::move(text), std::move(evidence));
}

Verdict certificate_expiring(const cluster::ClusterView& view, Monotonic now) {
    return are_certificates_renewed(*view.certificates, wall_time(view, now));
}

}  // namespace druidwatch::invariants
