#include "admin/ops/site/site_rules.h"

#include "meta/schema/site.h"

namespace hamster::admin {

std::unexpected<Error> refuse_in_role(const proto::Site& site) {
    switch (site.role()) {
        case proto::Site::ALONE:
            return fail(Code::kConflict, "this site is not paired: see `hamster site pair`");
        case proto::Site::FIRST:
            return fail(Code::kConflict, "this is the first site: run that at the second");
        case proto::Site::SECOND:
            return fail(Code::kConflict,
                        "this is the second site: run that at the first, or make this one the "
                        "first with `hamster site promote`");
        case proto::Site::REPLACED:
            return fail(Code::kConflict,
                        "the other site was promoted: run that there. If it is lost, run `hamster "
                        "site promote` here");
        default:
            return fail(Code::kConflict,
                        "this site is handing over: first end that with `hamster site hand-over "
                        "-off`. If the second site is lost, run `hamster site promote` here");
    }
}

Result<void> check_site_token(const proto::Site& site, const base::ClusterId& self,
                              const sites::SiteToken& token, bool is_forced) {
    if (token.cluster == self) {
        return fail(Code::kConflict,
                    "this cluster has made the token, or is a copy of the one that has: give it to "
                    "the second site, which is a cluster of its own");
    }
    if (meta::former_pairing(site, token.pairing.view()) != nullptr) {
        return fail(
            Code::kConflict,
            "the pairing of this token has ended: `hamster site pair URL` at the first site "
            "makes a new one");
    }
    const std::string& known = site.peer().empty() ? site.last_peer() : site.peer();
    if (token.cluster.view() != known) {
        if (site.role() == proto::Site::ALONE || meta::has_stepped_down(site)) return {};
        return fail(Code::kConflict,
                    "this site is paired with another cluster: first run `hamster site unpair`");
    }
    const bool takes_writes =
        site.role() == proto::Site::ALONE || site.role() == proto::Site::FIRST;
    // A second site that has only unpaired has the generation of its first.
    const bool has_unpaired = site.role() == proto::Site::ALONE && !site.former().empty() &&
                              !site.former().rbegin()->was_promoted();
    if (is_forced || !takes_writes || token.generation > site.generation() ||
        (token.generation == site.generation() && has_unpaired)) {
        return {};
    }
    return fail(Code::kConflict,
                "the other site has not taken the place of this one, and may have older data and "
                "users. Pair them the other way round, or add -force to make this one read-only");
}

}  // namespace hamster::admin
