#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

/// "the certificate of m1:8281 ends at 2027-01-05T10:00:00Z"
std::string describe_end(const CertificateEnd& end);

/// One verdict for all certificates, because those that were made together end together.
Verdict are_certificates_renewed(const Certificates& certificates, WallTime now);
Verdict certificate_expiring(const cluster::ClusterView& view, Monotonic now);

}  // namespace druidwatch::invariants
