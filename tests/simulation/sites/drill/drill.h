// What the operator of a drill has done and seen so far. All parts of this folder share it.
#pragma once

#include <boost/json/parse.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "admin/fields.h"
#include "sites/drill/model.h"
#include "sites/outages.h"

namespace hamster::simulation::sites {

struct Drill {
    Drill(Stage* on, Outages* faults)
        : stage(on), outages(faults), plan(&on->plan.drill), first(on->sites.data()) {}

    [[nodiscard]] Site* second() const { return first->other; }
    [[nodiscard]] bool is_link() const { return !plan->is_paired && !stage->plan.imports; }
    [[nodiscard]] bool failed() const { return stage->report.failed(); }
    void reached(std::string_view point) const;
    // Sends it once. If it succeeds, `point` is reached.
    Task<void> attempt(const Site* site, S3Request request, std::string point) const;
    Task<Picture> picture_of(const Site* site) const { return take_picture(stage, site, pairs); }
    Task<void> wait_until_whole() const;

    Stage* stage;
    Outages* outages;
    const DrillPlan* plan;
    Site* first;

    Picture of_first;  // the last ones
    Picture of_second;
    Consent consent;                   // since both sites were last equal
    std::set<std::string> accepted;    // as in Terms
    bool is_second_promoted = false;   // and the first site has not become its second yet
    bool is_second_unchecked = false;  // it has lost something, which no link can know

    std::vector<s3::SigningIdentity> pairs;  // of one user
    std::set<std::string> revoked;           // at the first site
    std::set<std::string> dead_pairs;        // and seen to fail at the second

    // For a restore: both sites were equal then.
    std::string moment;
    Picture at_moment;
    const Site* second_at_moment = nullptr;
    Picture of_second_at_moment = {};
};

// The answer of an admin operation. A refusal has only the defaults.
template <class T>
T answer_of(const S3Reply& reply) {
    T answer;
    if (reply.ok()) (void)admin::codec::Of<T>::read(boost::json::parse(reply.body), &answer);
    return answer;
}

}  // namespace hamster::simulation::sites
