// Asks the product whether both sites are equal, as its commands do.
#pragma once

#include <string>
#include <vector>

#include "admin/ops/transfer/imports.h"
#include "admin/ops/transfer/replication.h"
#include "sites/drill/drill.h"

namespace hamster::simulation::sites {

struct Claim {
    std::string report = {};  // status, site-first, site-second, verify, import or promote
    bool says_equal = false;
    std::string text = {};
    std::vector<admin::LinkDifference> differences = {};  // of verify
    std::vector<std::string> undecided = {};              // of an import
};
using Claims = std::vector<Claim>;

// Those that compare nothing: of the link, or of both sites.
Task<Claims> ask_statuses(Drill* drill);
Task<Claim> ask_verify(Drill* drill);
// `more`: further fields, each behind a comma.
S3Request import_from(const Site& source, std::string_view more);
// From the other site, and to its end.
Task<admin::ImportJob> run_import(Drill* drill, const Site* into, std::string more);
Task<Claim> ask_import(Drill* drill, bool mirrors);
// Until none is running. The answer is the last one.
Task<S3Reply> wait_for_restore(Drill* drill, const Site* site);

}  // namespace hamster::simulation::sites
