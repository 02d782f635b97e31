#include "sites/drill/reports.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/serialize.hpp>
#include <utility>

#include "admin/ops/site/site_status.h"

namespace hamster::simulation::sites {

namespace {

Task<S3Reply> wait_for_job(Drill* drill, const Site* site, S3Request question) {
    const runtime::Time limit = drill->stage->now() + std::chrono::seconds(90);
    while (true) {
        S3Reply reply = co_await drill->stage->demand(site, question);
        if (!reply.body.contains(R"("state":"running")")) co_return reply;
        if (drill->stage->now() > limit) {
            drill->stage->report.violation("I24", "this does not end: " + reply.body);
        }
        co_await drill->stage->rest(200, 200);
    }
}

}  // namespace

Task<Claims> ask_statuses(Drill* drill) {
    Claims claims;
    if (drill->is_link()) {
        const S3Reply reply =
            co_await drill->stage->ask(drill->first, link_operation("replication"));
        const auto links = answer_of<admin::ReplicationReport>(reply).links;
        claims.push_back({"status", !links.empty() && links[0].status.is_up_to_date(), reply.body});
    }
    if (!drill->plan->is_paired) co_return claims;
    for (const Site& site : drill->stage->sites) {
        const S3Reply reply = co_await drill->stage->ask(&site, operation("site", ""));
        claims.push_back({&site == drill->first ? "site-first" : "site-second",
                          answer_of<admin::SiteStatus>(reply).ready, reply.body});
    }
    co_return claims;
}

Task<Claim> ask_verify(Drill* drill) {
    Claim claim{.report = "verify"};
    admin::LinkComparisonRequest request{.link = {.bucket = std::string(kSharedBucket)}};
    do {
        const std::string json =
            boost::json::serialize(admin::codec::Of<admin::LinkComparisonRequest>::write(&request));
        const S3Reply reply =
            co_await drill->stage->ask(drill->first, operation("replication/verify", json));
        auto page = answer_of<admin::LinkComparison>(reply);
        if (!reply.ok()) claim.text += reply.body;
        for (const admin::LinkDifference& one : page.differences) {
            if (!one.matters()) continue;
            claim.text +=
                fmt::format("\n  {} {} {}: {}", one.kind, one.key, one.version_id, one.text);
            claim.differences.push_back(one);
        }
        claim.says_equal = page.totals && !page.totals->has_fault();
        request.after = page.next;
        request.totals = std::move(page.totals);
    } while (!request.after.empty());
    co_return claim;
}

S3Request import_from(const Site& source, std::string_view more) {
    return operation(
        "imports/begin",
        fmt::format(R"({{"url":"http://{}","access_key_id":"{}","secret_access_key":"{}"{}}})",
                    source.nodes.back()->s3_address(), kAccessKey, kSecretKey, more));
}

Task<admin::ImportJob> run_import(Drill* drill, const Site* into, std::string more) {
    (void)co_await wait_for_job(drill, into, operation("imports/get", "{}"));
    (void)co_await drill->stage->demand(into, import_from(*into->other, more));
    const S3Reply reply = co_await wait_for_job(drill, into, operation("imports/get", "{}"));
    co_return answer_of<admin::ImportState>(reply).job.value_or(admin::ImportJob());
}

Task<Claim> ask_import(Drill* drill, bool mirrors) {
    const std::vector<std::string> accepted(drill->accepted.begin(), drill->accepted.end());
    std::string more = fmt::format(R"(,"accept":{})", accepted);
    if (mirrors) {
        more += R"(,"mirror":true)";
        const auto shown = co_await run_import(drill, drill->second(), more + R"(,"dry_run":true)");
        more += fmt::format(R"(,"shown_by":{})", shown.number);
        drill->consent.to.insert("mirror");
    }
    const auto job = co_await run_import(drill, drill->second(), more);
    const S3Reply reply =
        co_await drill->stage->demand(drill->second(), operation("imports/findings", "{}"));
    co_return Claim{.report = "import",
                    .says_equal = job.complete,
                    .text = job.error + reply.body,
                    .undecided = job.undecided};
}

Task<S3Reply> wait_for_restore(Drill* drill, const Site* site) {
    return wait_for_job(drill, site, link_operation("restore"));
}

}  // namespace hamster::simulation::sites
