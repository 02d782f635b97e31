#include "sites/drill/audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "admin/ops/feed/restore.h"

namespace hamster::simulation::sites {

namespace {

Terms terms_of(const Drill& drill, const std::string& report) {
    Terms terms{.rule = drill.stage->plan.rules[0],
                .is_whole_site = drill.plan->is_paired && report != "verify",
                .sees_lost_originals = report == "verify",
                .there = drill.consent.expiry,
                .accepted = drill.accepted};
    if (drill.is_link() || drill.accepted.contains("refused-versions")) {
        terms.unsent = drill.plan->expiries[0];
    }
    for (const Written& written : drill.first->written) {
        if (written.is_marker) terms.client_markers.emplace(written.key, written.id);
    }
    if (report == "status") {  // it does not look at the rules and the policy of the remote
        terms.accepted.insert("expired");
        terms.sees_expiry_there = false;
        terms.sees_access = false;
    }
    return terms;
}

Findings harms_since(Drill* drill, const Picture& before) {
    const Picture& after = drill->of_second;
    Consent consent = drill->consent;
    if (drill->stage->plan.follows_unlocks) {
        consent.unlocks.insert(drill->first->unlocked.begin(), drill->first->unlocked.end());
    }
    for (const Seen& old : before.versions) {
        const Seen* const original = drill->of_first.find(old.name());
        const Seen* const now = after.find(old.name());
        if (original == nullptr && consent.to.contains("mirror"))
            consent.removals.insert(old.name());
        if (now == nullptr) {
            drill->reached(consent.removals.contains(old.name()) ? "second.removed"
                                                                 : "second.expired");
        } else if (is_weaker(now->lock, old.lock)) {
            drill->reached("second.unlocked");
        } else if (original != nullptr && is_weaker(original->lock, now->lock)) {
            drill->reached("second.keeps-lock");
        }
    }
    Findings found = harms_to_versions(before, after, consent);
    if (!drill->plan->is_paired || !before.has_bucket) return found;
    found.merge(harms_to_bucket(before, after, consent));
    for (const std::string& pair : drill->dead_pairs) {
        if (after.working_pairs.contains(pair))
            found.insert("the revoked " + pair + " works again");
    }
    return found;
}

bool must_be_copied(const Drill& drill, const Written& written) {
    const Rule& rule = drill.stage->plan.rules[0];
    return !written.id.empty() && written.deletes == 0 && written.key.starts_with(rule.prefix) &&
           (!written.is_marker || rule.has_markers) &&
           !may_end(drill.plan->expiries[0], written.key) &&
           !may_end(drill.consent.expiry, written.key);
}

}  // namespace

Task<void> watch_statuses(Drill* drill) {
    Stage* const stage = drill->stage;
    while (stage->goes_on()) {
        co_await stage->rest(50, 700);
        std::vector<const Written*> due;
        for (const Written& written : drill->first->written) {
            if (!written.id.empty()) due.push_back(&written);
        }
        const Claims claims = co_await ask_statuses(drill);
        const auto claim = std::ranges::find(claims, true, &Claim::says_equal);
        if (claim == claims.end()) continue;
        const S3Reply listing =
            co_await stage->ask(drill->second(), request_of("GET", "", "versions"));
        if (!listing.ok()) continue;
        stage->report.reached("verdict.equal-under-faults");
        for (const Written* written : due) {
            if (!must_be_copied(*drill, *written) || listing.body.contains(written->id)) continue;
            stage->report.violation(
                "I24", fmt::format("{} says equal, but {} of {} has not arrived\n{}", claim->report,
                                   written->id, written->key, claim->text));
        }
    }
}

Task<void> look(Drill* drill) {
    const Picture before = std::move(drill->of_second);
    const Picture first_before = drill->of_first;
    drill->of_second = co_await drill->picture_of(drill->second());
    drill->of_first = co_await drill->picture_of(drill->first);
    Findings harms = harms_since(drill, before);
    // A promoted site expires versions by what it has, and no longer waits for the first site.
    if (drill->plan->is_paired && !drill->is_second_promoted) {
        harms.merge(lost_current_versions(first_before, drill->of_first, before, drill->of_second));
    }
    for (const std::string& harm : harms) {
        drill->stage->report.violation(
            "I25",
            fmt::format("without the consent of {}, {}\nbefore:{}\nafter:{}", drill->second()->name,
                        harm, before.text(), drill->of_second.text()));
    }
}

Task<void> judge_claims(Drill* drill, Claims claims) {
    Report& report = drill->stage->report;
    const Picture first = drill->of_first;
    const Picture second = drill->of_second;
    co_await look(drill);
    for (const Claim& claim : claims) {
        const Terms terms = terms_of(*drill, claim.report);
        const Findings before = differences(first, second, terms);
        Findings lasting = differences(drill->of_first, drill->of_second, terms);
        std::erase_if(lasting, [&before](const std::string& one) { return !before.contains(one); });
        if (claim.says_equal == lasting.empty()) {
            report.reached(
                fmt::format("verdict.{}.{}", claim.report, claim.says_equal ? "equal" : "differs"));
        } else if (claim.says_equal && !(claim.report == "status" && drill->is_second_unchecked)) {
            report.violation("I24", fmt::format("{} says equal, but {}\n{}\nfirst:{}\nsecond:{}",
                                                claim.report, *lasting.begin(), claim.text,
                                                drill->of_first.text(), drill->of_second.text()));
        }
    }
}

void judge_acknowledged(Drill* drill) {
    for (const Written& written : drill->first->written) {
        if (written.id.empty() || written.deletes > 0) continue;
        const Seen* const seen = drill->of_first.find({written.key, written.id});
        const bool is_right = seen == nullptr ? may_end(drill->plan->expiries[0], written.key)
                                              : seen->status != 200 || written.content.empty() ||
                                                    seen->bytes == bytes_of(written.content[0]);
        if (is_right) continue;
        drill->stage->report.violation(
            "I1", fmt::format("{} has lost or changed {} of {}", drill->first->name, written.id,
                              written.key));
    }
}

Task<void> judge_read_only(Drill* drill, const Site* site) {
    Stage* const stage = drill->stage;
    S3Request request = request_of(stage->chance(50) ? "PUT" : "DELETE", stage->plan.keys[0]);
    if (stage->chance(50)) request.signer = drill->pairs.back();
    const S3Reply reply = co_await stage->insist(site, std::move(request));
    if (reply.ok()) stage->report.violation("I25", site->name + " takes a write of a client");
}

Task<void> judge_restore(Drill* drill) {
    Stage* const stage = drill->stage;
    const std::string to = fmt::format(R"(,"to":"{}")", drill->moment);
    const S3Reply begun = co_await stage->insist(drill->first, link_operation("restore/begin", to));
    if (!begun.ok()) {
        // A site that came back empty has a newer bucket, and may have no version of that time.
        co_await look(drill);
        const bool has_history = std::ranges::any_of(
            drill->at_moment.versions,
            [drill](const Seen& seen) { return drill->of_first.find(seen.name()) != nullptr; });
        if (has_history || !begun.body.contains("did not exist at")) {
            stage->report.violation("I10", "a restore is refused: " + begun.body);
        }
        drill->reached("restore-before-the-bucket");
        co_return;
    }
    const S3Reply reply = co_await wait_for_restore(drill, drill->first);
    const auto job = answer_of<admin::LastRestore>(reply).restore;
    const bool is_exact = job && job->exact;
    stage->report.reached(is_exact ? "verdict.restore.equal" : "verdict.restore.differs");
    if (!is_exact) co_return;
    co_await look(drill);
    if (drill->first == drill->second_at_moment) drill->reached("restore-at-promoted-site");
    const Expiry& rule = drill->plan->expiries[0];
    for (const std::string& key : stage->plan.keys) {
        const Seen* then = drill->at_moment.current(key);
        // Each site expires by itself, and a promoted one goes back to what it had.
        if (then == nullptr && may_end(rule, key) && drill->first == drill->second_at_moment) {
            then = drill->of_second_at_moment.current(key);
        }
        const Seen* const now = drill->of_first.current(key);
        const bool is_same =
            now == nullptr
                ? then == nullptr || (rule.ends_current && may_end(rule, key))
                : then != nullptr && now->status == then->status && now->bytes == then->bytes;
        if (is_same) continue;
        stage->report.violation(
            "I24", fmt::format("restore says exact, but {} is not as at {}\nthen:{}\nnow:{}", key,
                               drill->moment, drill->at_moment.text(), drill->of_first.text()));
    }
}

}  // namespace hamster::simulation::sites
