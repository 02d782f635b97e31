// The turns of a drill: a site goes back to older metadata, or the sites change their roles.
#pragma once

#include <string>

#include "sites/drill/drill.h"

namespace hamster::simulation::sites {

// The answer is the name of the file, on the site's first node.
Task<std::string> back_up_metadata(Drill* drill, Site* site);
// All nodes lose their metadata, and `recover` reads that file.
Task<void> recover_site(Drill* drill, Site* site, std::string file);

Task<void> pair_sites(Drill* drill);
// After these two, the old first site is the second. The hand-over may have begun already.
Task<void> switch_by_hand_over(Drill* drill);
// The sites are apart.
Task<void> switch_by_promotion(Drill* drill);

}  // namespace hamster::simulation::sites
