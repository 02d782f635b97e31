#include "transfer/site/telling.h"

#include <algorithm>
#include <utility>

#include "meta/schema/following.h"
#include "meta/view/following.h"
#include "transfer/site/heard.h"
#include "transfer/site/pairing.h"

namespace hamster::transfer {

namespace {

constexpr std::size_t kOfferedBytes = 512U << 10U;  // and one item more
constexpr std::size_t kListedItems = 1000;

Result<proto::DescriptionReply> reply_to_offer(const meta::View& view,
                                               const proto::DescriptionOffer& offer) {
    TRY_ASSIGN(const proto::Site site, meta::site_of(view));
    TRY_ASSIGN(const proto::Following head, meta::following(view));
    TRY_ASSIGN(const proto::Level level, view.level());
    proto::DescriptionReply reply;
    reply.set_level(level.level());
    reply.set_sum(head.sum());
    reply.set_is_whole(meta::has_whole_description(head, site));
    if (!offer.has_lists_after()) return reply;
    TRY_ASSIGN(const auto items, meta::heard_items(view, offer.lists_after(), kListedItems));
    for (const proto::HeardItem& item : items) {
        proto::HeardItem& listed = *reply.add_listed();
        listed.set_name(item.name());
        listed.set_digest(item.digest());
    }
    reply.set_has_more(items.size() == kListedItems);
    return reply;
}

}  // namespace

Result<void> Teller::describe_anew(const meta::View& view) {
    TRY_ASSIGN(const proto::Following head, meta::following(view));
    if (revision_ == head.revision()) return {};
    TRY_ASSIGN(const proto::Site site, meta::site_of(view));
    TRY_ASSIGN(const crypto::Key256 key, pairing_key(*context_, view));
    TRY_ASSIGN(Description own, description_of(view, *context_->secrets));
    items_ = items_beyond_level(own, site, level_there_);
    fit_to_level(&own, level_there_);
    items_.merge(items_to_tell(std::move(own), site, key, context_->keys));
    sum_.clear();
    for (const auto& [name, item] : items_) meta::toggle_digest(&sum_, item.digest());
    revision_ = head.revision();
    return {};
}

proto::HeardChanges Teller::next_changes() const {
    proto::HeardChanges changes;
    changes.set_base(sum_there_);
    changes.set_whole(sum_);
    std::size_t bytes = 0;
    const auto is_full = [&] {
        return bytes >= kOfferedBytes ||
               std::cmp_greater_equal(changes.items_size(), context_->options.page_size);
    };
    for (const auto& [name, digest] : there_) {
        if (is_full()) break;
        if (!items_.contains(name)) changes.add_items()->set_name(name);
    }
    for (const auto& [name, item] : items_) {
        if (is_full()) break;
        const std::string* const digest = found_in(there_, name);
        if (digest != nullptr && *digest == item.digest()) continue;
        *changes.add_items() = item;
        bytes += item.ByteSizeLong();
    }
    return changes;
}

Result<proto::DescriptionOffer> Teller::offer(const meta::View& view) {
    // One that is half sent is finished first: else steady changes would keep all from following.
    if (!is_half_sent_) {
        TRY(describe_anew(view));
    }
    last_.Clear();
    if (lists_after_) {
        last_.set_lists_after(*lists_after_);
    } else if (!told_revision()) {
        *last_.mutable_changes() = next_changes();
    }
    is_half_sent_ = false;  // until the reply: it may be one that the second site refuses
    return last_;
}

void Teller::note_there(const proto::HeardItem& item) {
    meta::toggle_digest(&sum_there_, std::exchange(there_[item.name()], item.digest()));
    meta::toggle_digest(&sum_there_, item.digest());
    if (item.digest().empty()) there_.erase(item.name());
}

void Teller::take(const proto::DescriptionReply& reply) {
    for (const proto::HeardItem& item : last_.changes().items()) note_there(item);
    for (const proto::HeardItem& item : reply.listed()) note_there(item);
    is_whole_there_ = reply.is_whole();
    lists_after_.reset();
    const bool can_be_true = there_.size() <= meta::kMaxHeardBytes / meta::kItemDigestBytes;
    if (reply.has_more() && !reply.listed().empty() && can_be_true) {
        lists_after_ = reply.listed().rbegin()->name();
    } else if (reply.sum() != sum_there_ || !can_be_true) {
        there_.clear();
        sum_there_.clear();
        lists_after_ = "";
    }
    const std::uint32_t level = std::clamp(reply.level(), meta::kHasSitesFrom, meta::kLevel);
    if (std::exchange(level_there_, level) != level) revision_.reset();
    is_half_sent_ = revision_ && last_.has_changes() && !lists_after_ && !told_revision();
}

std::optional<std::uint64_t> Teller::told_revision() const {
    return !lists_after_ && is_whole_there_ && sum_there_ == sum_ ? revision_ : std::nullopt;
}

runtime::Task<Result<proto::DescriptionReply>> hear_description(meta::Group* metadata,
                                                                proto::DescriptionOffer offer) {
    if (offer.has_changes()) {
        proto::Command command;
        command.mutable_hear_description()->mutable_changes()->Swap(offer.mutable_changes());
        auto proposed = co_await metadata->propose(std::move(command));
        CO_TRY_ASSIGN(const proto::Answer answer, proposed);
        // After SETTING_CHANGED, the sum tells the first site that it must ask what is here.
        if (answer.status() != proto::Answer::OK &&
            answer.status() != proto::Answer::SETTING_CHANGED) {
            co_return fail(Code::kInvalid, answer.detail());
        }
    }
    const auto view = co_await metadata->view();
    CO_TRY(view);
    co_return reply_to_offer(*view, offer);
}

}  // namespace hamster::transfer
