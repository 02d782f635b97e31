#include "transfer/site/site_baton.h"

#include <functional>
#include <string>
#include <utility>

#include "transfer/baton_carrier.h"

namespace hamster::transfer {

using runtime::Task;

namespace {

std::string site_baton_name(const proto::Site& site) {
    return meta::baton_name(meta::kBatonSent, site.peer(), site.pairing());
}

Task<s3client::Outcome<proto::BatonAnswer>> offer_site_baton(SiteLine* line, std::string peer,
                                                             proto::BatonOffer offer) {
    proto::SiteMessage message;
    *message.mutable_offer() = std::move(offer);
    const auto answer =
        co_await line->exchange(std::move(peer), std::move(message), runtime::Time::never());
    if (answer && answer->has_baton()) co_return answer->baton();
    co_return std::unexpected(s3client::Failure{
        .message = answer ? "the second site has just ended the pairing" : answer.error().context});
}

}  // namespace

Task<Result<void>> pass_site_baton(const Context* context, SiteLine* line, proto::Site site,
                                   bool is_doubted) {
    if (site.peer().empty()) co_return Result<void>{};
    BatonReceiver receiver{site_baton_name(site),
                           std::bind_front(offer_site_baton, line, site.peer())};
    if (is_doubted) context->batons->doubt(receiver.name);
    const auto passed = co_await context->batons->pass(std::move(receiver));
    if (!passed) co_return fail(Code::kUnavailable, passed.error().message);
    co_return Result<void>{};
}

Result<proto::Baton> shown_site_baton(const Context& context, const proto::Site& site) {
    const std::string name = site_baton_name(site);
    TRY_ASSIGN(const proto::Baton held, meta::baton_named(context.metadata->here(), name));
    if (held.refused_ms() != 0) return fail(Code::kPrecondition, "it takes this store for a clone");
    return shown_baton(context, name);
}

}  // namespace hamster::transfer
