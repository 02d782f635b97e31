// Evaluates whether a second site, the read-only replica of a first site, is ready to take over. It
// turns what this site knows of the pairing into a `SiteStatus`, with the verdict and the reasons
// that the command line and the web console show. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/ops/site/site_status.h"
#include "sites/pairing_status.h"

namespace hamster::admin {

// The caller adds the id of this cluster and the fields that come from the remote's configuration.
// `now_ms` is cluster time.
SiteStatus evaluate_sites(const sites::PairingStatus& here, std::uint64_t now_ms);
// Returns sentences about what may be missing if this site is promoted now.
std::vector<std::string> missing_at_promotion(const sites::PairingStatus& here,
                                              std::uint64_t now_ms);

}  // namespace hamster::admin
