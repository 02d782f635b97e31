#include "meta/transfer/link_divergence.h"

#include <algorithm>
#include <utility>

#include "meta/blobs/references.h"
#include "meta/buckets/key_versions.h"
#include "meta/buckets/replication_queue.h"
#include "meta/schema/level.h"
#include "meta/schema/limits.h"
#include "meta/schema/replication.h"
#include "meta/schema/restore.h"
#include "meta/schema/site_versions.h"
#include "meta/transfer/site.h"
#include "meta/view/view.h"
#include "proto/site.pb.h"

namespace hamster::meta {

namespace {

bool leaves_doubt(const proto::Replication& rules, std::uint64_t link, const std::string& key,
                  const proto::Version& gone, const std::optional<proto::Version>& next) {
    const bool has_copy = copy_of(gone, link) != nullptr;
    const bool may_be_there = has_copy || is_wanted(rules, link, key, gone);
    if (next && !next->delete_marker()) return may_be_there || is_wanted(rules, link, key, *next);
    if (gone.delete_marker() && has_copy) return false;  // neither side serves an object
    return may_be_there && wants_markers(rules, link, key);
}

// Returns whether a doubt remains. `is_doubted` is what leaves_doubt() says.
Result<bool> tell_second_site(Txn& txn, const BucketId& bucket, const std::string& key,
                              const proto::Version& next, bool is_doubted) {
    TRY(enqueue_for_site(txn, bucket, key, next));
    TRY_ASSIGN(const proto::SiteNews news, load_site_news(txn));
    proto::SiteReport report;
    return is_doubted && !(report.ParseFromString(news.report()) && report.follows_current());
}

// Adds a copy of the version as the newest one. The copy keeps the locks too, because clients see
// them.
CommandResult add_same_again(Txn& txn, const std::string& row, KeyVersions& versions) {
    TRY_ASSIGN(const auto old, txn.load<proto::Version>(row));
    if (!old) return Txn::contradiction(row);
    BlobIds blobs;
    for (const proto::Part& part : old->parts()) {
        if (!part.blob_id().empty()) *blobs.Add() = part.blob_id();
    }
    TRY_ASSIGN(const auto refusal, take_references(txn, old->parts(), {}, blobs));
    if (refusal) return Txn::contradiction(row);
    proto::Version again = content_of(*old);
    again.set_legal_hold(old->legal_hold());
    if (old->retention().until_ms() > txn.lock_ms()) {
        *again.mutable_retention() = old->retention();
        again.mutable_retention()->clear_since_ms();
    }
    return versions.add(std::move(again));
}

}  // namespace

Result<void> flag_link_divergence(Txn& txn, const BucketId& bucket, const std::string& key,
                                  const proto::Version& gone,
                                  const std::optional<proto::Version>& next) {
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level < kHasSitesFrom) return {};
    TRY_ASSIGN(const proto::Replication rules, load_replication(txn, bucket));
    const proto::Replication::Rule* const site =
        level >= kFollowsCurrentFrom ? site_rule_of(rules) : nullptr;
    for (const std::uint64_t number : links_of(rules)) {
        bool is_doubted = leaves_doubt(rules, number, key, gone, next);
        const bool is_to_site = site != nullptr && site->link() == number;
        if (is_to_site && next) {
            TRY_ASSIGN(is_doubted, tell_second_site(txn, bucket, key, *next, is_doubted));
        } else if (is_to_site && !is_doubted) {
            // The second site may not have learned yet that this last marker had become current.
            TRY_ASSIGN(is_doubted, txn.exists(pending_row(number, key, place_of(gone))));
        }
        if (!is_doubted) continue;
        TRY_ASSIGN(auto link, txn.load<proto::Link>(link_row(number)));
        if (!link) return Txn::contradiction(link_row(number));
        link->set_doubts(link->doubts() + 1);
        txn.put(link_row(number), *link);
    }
    return {};
}

void note_link_repair(const Txn& txn, proto::Link* link) {
    link->set_mended_ms(txn.stamp_ms());
    link->set_differences(link->differences() - std::min(link->differences(), link->mendable()));
    link->clear_mendable();
}

CommandResult apply_note_comparison(Txn& txn, const proto::NoteComparison& command) {
    TRY_ASSIGN(auto link, txn.load<proto::Link>(link_row(command.link())));
    if (!link) return refuse(proto::Answer::NO_SUCH_LINK);
    if (command.adds_doubt()) {
        link->set_doubts(link->doubts() + 1);
    } else if (!command.is_whole() && command.differences() == 0) {
        link->clear_verified_ms();  // the remote has changed since
    } else if (!command.is_whole()) {
        link->set_differences(std::max(link->differences(), command.differences()));
        link->clear_mendable();
    } else {
        // This comparison may have begun before another one that has already ended. The doubts that
        // the other one cleared then come back.
        link->set_doubts_cleared(std::min(command.doubts(), link->doubts()));
        link->set_differences(command.differences());
        link->set_mendable(command.mendable());
        link->set_verified_ms(txn.stamp_ms());
    }
    txn.put(link_row(command.link()), *link);
    return proto::Answer{};
}

CommandResult apply_renew_current(Txn& txn, const proto::RenewCurrent& command) {
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    if (!bucket || command.key().empty() || command.key().size() > kMaxKeyBytes) {
        return refuse(proto::Answer::INVALID_REQUEST, "malformed bucket id or key");
    }
    TRY_ASSIGN(auto rows, load_bucket(txn, *bucket));
    if (!rows) return refuse(proto::Answer::NO_SUCH_BUCKET, "the bucket is gone");
    if (rows->counters.versioning() != proto::VERSIONING_ENABLED) {
        return refuse(proto::Answer::INVALID_BUCKET_STATE, "the bucket has no versioning");
    }
    KeyVersions versions(&txn, *bucket, &command.key(), &rows->counters);
    TRY(versions.load());
    const std::optional<VersionId> id = versions.present_id();
    CommandResult added =
        id ? add_same_again(txn, version_row(*bucket, command.key(), *id), versions)
           : versions.hide(rows->bucket.owner());
    TRY_ASSIGN(proto::Answer answer, std::move(added));
    TRY_ASSIGN(const auto too_much, put_counters_within_quotas(txn, *bucket, rows->counters));
    if (too_much) return *too_much;
    return answer;
}

}  // namespace hamster::meta
