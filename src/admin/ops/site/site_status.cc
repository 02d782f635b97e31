#include "admin/ops/site/site_status.h"

#include <utility>

#include "admin/ops/site/site_verdict.h"
#include "admin/ops/site/sites.h"
#include "meta/view/links.h"
#include "transfer/jobs.h"
#include "transfer/site/errands.h"

namespace hamster::admin {

namespace {

Result<SiteStatus> with_site_addresses(const meta::View& view, SiteStatus status) {
    TRY_ASSIGN(const proto::ClusterInfo cluster, view.cluster());
    status.cluster = base::hex_encode(base::as_bytes(cluster.cluster_id()));
    TRY_ASSIGN(const auto remote, meta::remote_named(view, meta::kSiteRemote));
    if (!remote) return status;
    status.peer_url = remote->url();
    status.remote = remote->name();
    status.bytes_per_second = remote->bytes_per_s();
    return status;
}

}  // namespace

Result<SiteStatus> site_status(const meta::View& view, std::uint64_t now_ms) {
    TRY_ASSIGN(const transfer::SiteStanding here, transfer::standing_in(view, now_ms));
    return with_site_addresses(view, judge_sites(here, now_ms));
}

runtime::Task<Result<SiteStatus>> get_site(TransferCall* node, Nothing /*request*/) {
    const transfer::Context* const context = &node->transfers->context_for_admin();
    auto here = co_await transfer::read_standing(context);
    CO_TRY(here);
    if (judge_sites(*here, node->metadata->stamp_now()).ready) {
        here = co_await transfer::hear_afresh(context, std::move(*here));
        CO_TRY(here);
    }
    co_return with_site_addresses(node->metadata->here(),
                                  judge_sites(*here, node->metadata->stamp_now()));
}

}  // namespace hamster::admin
