#include "meta/transfer/withheld.h"

#include <algorithm>
#include <utility>

#include "meta/schema/object_lock.h"
#include "meta/schema/origin.h"
#include "meta/schema/site_versions.h"
#include "meta/transfer/from_site.h"
#include "meta/transfer/site.h"

namespace hamster::meta {

namespace withholding {
namespace {

using proto::Answer;
using proto::SiteBucket;
using proto::Withheld;

constexpr std::size_t kReviewedAtOnce = 200;

void begin_review(SiteBucket* state) {
    state->set_is_in_review(true);
    state->clear_reviewed_to();
}

void store(Txn& txn, const BucketId& bucket, SiteBucket state) {
    if (state.waiting() + state.refused() == 0) state.clear_kinds();
    if (state.kinds() == 0 && state.allowance().ByteSizeLong() == 0) {
        txn.erase(site_bucket_row(bucket));
    } else {
        txn.put(site_bucket_row(bucket), state);
    }
}

void count_in(const Withheld& row, SiteBucket* state) {
    state->set_kinds(state->kinds() | row.kinds());
    if (row.is_refused()) state->set_refused(state->refused() + 1);
    if (!row.is_refused()) state->set_waiting(state->waiting() + 1);
}

void count_out(const Withheld& row, SiteBucket* state) {
    if (row.is_refused() && state->refused() > 0) state->set_refused(state->refused() - 1);
    if (!row.is_refused() && state->waiting() > 0) state->set_waiting(state->waiting() - 1);
}

// Serializes what these kinds of the change request. The operator's decision holds as long as that
// stays the same.
std::string wish_of(const proto::FollowForeign& change, std::uint32_t kinds) {
    proto::FollowForeign wish;
    proto::FromSite& site = *wish.mutable_foreign()->mutable_site();
    site.set_pairing(change.foreign().site().pairing());
    if ((kinds & kWithheldTags) != 0) *wish.mutable_tags() = change.tags();
    if ((kinds & kWithheldUnlock) != 0) {
        *wish.mutable_retention() = change.retention();
        wish.set_legal_hold(change.legal_hold());
    }
    if ((kinds & (kWithheldPublicAcl | kWithheldOldAcl)) != 0) {
        *site.mutable_acl() = change.foreign().site().acl();
    }
    return wish.SerializeAsString();
}

Result<void> refuse_row(Txn& txn, const BucketId& bucket, const std::string& at, Withheld row) {
    TRY_ASSIGN(SiteBucket state, load_site_bucket(txn, bucket));
    count_out(row, &state);
    row.set_is_refused(true);
    count_in(row, &state);
    state.set_changed(txn.index().value);
    if (row.kinds() == kWithheldMarker) {
        state.set_refused_rules(row.change().foreign().site().rules());
    }
    txn.put(at, row);
    store(txn, bucket, std::move(state));
    return {};
}

Result<void> review_row(Txn& txn, const BucketId& bucket, const SiteBucket& state,
                        const std::string& at, const Withheld& row) {
    if (state.pairing() == 0 || row.change().foreign().site().pairing() != state.pairing()) {
        return forget_withheld(txn, bucket, at);
    }
    const bool is_decided = state.decision() != SiteBucket::NO_DECISION &&
                            row.index() <= state.decided_to() &&
                            row.is_refused() == (state.decision() == SiteBucket::ACCEPT_REFUSED);
    if (is_decided && state.decision() == SiteBucket::REFUSE) {
        return refuse_row(txn, bucket, at, row);
    }
    TRY_ASSIGN(const Answer answer, retry_withheld(txn, bucket, row, is_decided));
    if (answer.status() == Answer::OK) return {};
    return forget_withheld(txn, bucket, at);  // its version or its bucket has gone
}

// Evaluates one batch of withheld changes again. Returns its last row; empty at the end.
Result<std::string> review_some(Txn& txn, const BucketId& bucket, const SiteBucket& state) {
    const std::string all = withheld_of_bucket(bucket);
    const std::string from = state.reviewed_to().starts_with(all) ? state.reviewed_to() : all;
    TRY_ASSIGN(const auto rows, txn.scan(from + '\0', after_prefix(all), kReviewedAtOnce));
    std::string last;
    std::string key;
    for (const Txn::Row& stored : rows) {
        Withheld row;
        if (!row.ParseFromString(stored.value)) row.Clear();
        // A marker finds its place by scans, which do not see what this command has changed.
        if (row.kinds() == kWithheldMarker && !last.empty() && row.change().key() == key) {
            return last;
        }
        TRY(txn.attempt(
            [&](Txn& part) { return review_row(part, bucket, state, stored.key, row); }));
        last = stored.key;
        key = row.change().key();
    }
    return rows.size() == kReviewedAtOnce ? last : std::string();
}

Answer steer(const proto::SteerSiteBucket& command, SiteBucket* state) {
    const bool decides = command.decision() != SiteBucket::NO_DECISION;
    if (!decides && !command.has_allowance()) return {};
    if (state->pairing() == 0) return refuse(Answer::INVALID_REQUEST, "this is no second site");
    if (command.has_allowance()) *state->mutable_allowance() = command.allowance();
    begin_review(state);
    if (!decides) return {};
    if (command.changed() != state->changed() || state->decision() != SiteBucket::NO_DECISION) {
        return refuse(Answer::SETTING_CHANGED,
                      "other changes wait by now: see `hamster site consent`");
    }
    state->set_decision(command.decision());
    state->set_decided_to(command.changed());
    if (command.decision() == SiteBucket::ACCEPT_REFUSED) state->clear_refused_rules();
    return {};
}

}  // namespace
}  // namespace withholding

Result<proto::SiteBucket> load_site_bucket(const Txn& txn, const BucketId& bucket) {
    TRY_ASSIGN(const proto::Site site, load_site(txn));
    TRY_ASSIGN(const auto stored, txn.load<proto::SiteBucket>(site_bucket_row(bucket)));
    proto::SiteBucket state = stored.value_or(proto::SiteBucket());
    if (stored && state.pairing() != consent_pairing(site)) {
        state.clear_allowance();
        state.clear_decision();
        state.clear_refused_rules();
        withholding::begin_review(&state);
    }
    if (site.left_pairing() != 0) state.clear_allowance();
    state.set_bucket_id(std::string(bucket.view()));
    state.set_pairing(consent_pairing(site));
    return state;
}

Result<void> withhold(Txn& txn, const BucketId& bucket, const proto::FollowForeign& change,
                      std::uint32_t kinds) {
    const std::string at =
        withheld_row(bucket, change.key(), name_of_origin(change.foreign().origin().version()));
    if (kinds == 0) return forget_withheld(txn, bucket, at);
    TRY_ASSIGN(proto::SiteBucket state, load_site_bucket(txn, bucket));
    TRY_ASSIGN(const auto old, txn.load<proto::Withheld>(at));
    if (old) withholding::count_out(*old, &state);
    proto::Withheld row = old.value_or(proto::Withheld());
    if ((kinds & ~row.kinds()) != 0 ||
        withholding::wish_of(change, kinds) != withholding::wish_of(row.change(), kinds)) {
        row.set_index(txn.index().value);
        row.set_is_refused(kinds == kWithheldMarker &&
                           change.foreign().site().rules() == state.refused_rules());
        state.set_changed(row.index());
        if (state.waiting() == 0) state.set_since_ms(txn.date_ms());
    }
    *row.mutable_change() = change;
    row.set_kinds(kinds);
    withholding::count_in(row, &state);
    txn.put(at, row);
    withholding::store(txn, bucket, std::move(state));
    return {};
}

Result<void> forget_withheld(Txn& txn, const BucketId& bucket, const std::string& row) {
    TRY_ASSIGN(const auto bytes, txn.get(row));
    if (!bytes) return {};
    proto::Withheld old;
    if (!old.ParseFromString(*bytes)) txn.note(Txn::contradiction(row).error());
    TRY_ASSIGN(proto::SiteBucket state, load_site_bucket(txn, bucket));
    withholding::count_out(old, &state);
    txn.erase(row);
    withholding::store(txn, bucket, std::move(state));
    return {};
}

Result<void> supersede_withheld(Txn& txn, const BucketId& bucket, const std::string& key,
                                const proto::Version& version, proto::FeedRecord::Kind kind) {
    if (version.pairing() == 0) return {};
    TRY_ASSIGN(const proto::Site site, load_site(txn));
    if (site.left_pairing() != version.pairing()) return {};
    TRY_ASSIGN(auto row, txn.load<proto::Withheld>(withheld_row(bucket, key, name_of(version))));
    if (!row) return {};
    // The row has the whole state of the version: also a part that does not wait would come back.
    proto::FollowForeign& change = *row->mutable_change();
    std::uint32_t kinds = row->kinds();
    if (kind == proto::FeedRecord::OBJECT_TAGS) {
        *change.mutable_tags() = version.headers().tags();
        kinds &= ~(kWithheldTags | kWithheldOverOwnTags);
    } else if (kind == proto::FeedRecord::OBJECT_ACL) {
        *change.mutable_foreign()->mutable_site()->mutable_acl() = version.acl();
        kinds &= ~(kWithheldPublicAcl | kWithheldOldAcl);
    } else if (kind == proto::FeedRecord::LEGAL_HOLD) {
        change.set_legal_hold(version.legal_hold());
    } else {
        change.clear_retention();
        if (version.has_retention()) *change.mutable_retention() = version.retention();
    }
    if ((change.legal_hold() == proto::LEGAL_HOLD_ON) == has_legal_hold(version) &&
        change.retention().until_ms() == version.retention().until_ms()) {
        kinds &= ~kWithheldUnlock;
    }
    return withhold(txn, bucket, change, kinds);
}

Result<void> review_withheld(Txn& txn, const BucketId& bucket) {
    TRY_ASSIGN(auto state, txn.load<proto::SiteBucket>(site_bucket_row(bucket)));
    if (!state) return {};
    withholding::begin_review(&*state);
    txn.put(site_bucket_row(bucket), *state);
    return {};
}

CommandResult apply_steer_site_bucket(Txn& txn, const proto::SteerSiteBucket& command) {
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    if (!bucket || !proto::SiteBucket::Decision_IsValid(command.decision())) {
        return refuse(proto::Answer::INVALID_REQUEST, "malformed bucket id or decision");
    }
    TRY_ASSIGN(const proto::Site site, load_site(txn));
    if (site.left_pairing() != 0 && has_stepped_down(site) &&
        command.decision() != proto::SiteBucket::NO_DECISION) {
        return refuse(proto::Answer::SITE_READ_ONLY, std::string(why_read_only(site)));
    }
    TRY_ASSIGN(proto::SiteBucket state, load_site_bucket(txn, *bucket));
    proto::Answer answer = withholding::steer(command, &state);
    if (answer.status() != proto::Answer::OK || !state.is_in_review()) return answer;
    TRY_ASSIGN(const bool is_there, txn.exists(bucket_id_row(*bucket)));
    if (!is_there) state.clear_allowance();
    withholding::store(txn, *bucket, state);

    TRY_ASSIGN(const std::string last, withholding::review_some(txn, *bucket, state));
    TRY_ASSIGN(state, load_site_bucket(txn, *bucket));
    state.set_reviewed_to(last);
    state.set_is_in_review(!last.empty());
    if (last.empty()) state.clear_decision();
    withholding::store(txn, *bucket, std::move(state));
    return answer;
}

}  // namespace hamster::meta
