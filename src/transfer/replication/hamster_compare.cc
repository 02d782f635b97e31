// Two passes, page by page: each wanted version of this side is looked up there, and then each
// version of that side here. So neither the order nor the number of a key's versions matters.
#include <algorithm>
#include <map>
#include <utility>

#include "meta/schema/origin.h"
#include "meta/schema/replication.h"
#include "meta/view/named_versions.h"
#include "s3/ops/foreign/replica_wire.h"
#include "transfer/replication/hamster_wire.h"

namespace hamster::transfer {

namespace hamster_comparison {
namespace {

using runtime::Task;
using s3client::Outcome;
using Kind = Difference::Kind;
using Entry = proto::ReplicaPage::Entry;

constexpr std::size_t kOwedRead = 1000;  // of one key; what is newer than these counts as owed

template <class T>
Outcome<T> for_link(Result<T> result) {
    if (!result) return std::unexpected(s3client::Failure{.message = result.error().context});
    return std::move(*result);
}

class Comparison {
  public:
    // `parts` outlives it.
    Comparison(const LinkParts* parts, meta::View view, std::string epoch,
               proto::ReplicaCursor cursor)
        : parts_(parts),
          view_(std::move(view)),
          epoch_(std::move(epoch)),
          cursor_(std::move(cursor)),
          limit_(std::clamp<std::size_t>(parts->context->options.page_size, 1,
                                         s3::ops::kMaxReplicaEntries)) {}

    Task<Outcome<ComparedPage>> from_here() {
        CO_TRY_ASSIGN(const auto expected, next_expected());
        proto::ReplicaQuery query;
        for (const meta::VersionEntry& entry : expected) {
            proto::ReplicaQuery::Name* const name = query.add_names();
            name->set_key(entry.key);
            name->set_id(meta::shown_id_of(entry.version));
        }
        proto::ReplicaPage found;
        if (!expected.empty()) {
            auto asked = co_await ask(std::move(query), &found);
            CO_TRY(asked);
        }
        std::map<std::pair<std::string, std::string>, const Entry*> by_name;
        for (const Entry& entry : found.entries()) by_name[{entry.key(), entry.id()}] = &entry;
        std::string key = cursor_.after().key();
        std::string newer_place = cursor_.newer_place();
        for (const meta::VersionEntry& entry : expected) {
            if (std::exchange(key, entry.key) != entry.key) newer_place.clear();
            const auto at = by_name.find({entry.key, meta::shown_id_of(entry.version)});
            const Entry* const there = at == by_name.end() ? nullptr : at->second;
            CO_TRY(judge(entry, there, newer_place));
            if (there != nullptr && is_wanted(entry)) newer_place = there->place();
        }
        if (next_.after().key() == key) next_.set_newer_place(newer_place);
        page_.next = base::hex_encode(base::as_bytes(next_.SerializeAsString()));
        co_return std::move(page_);
    }

    Task<Outcome<ComparedPage>> from_there() {
        proto::ReplicaQuery query;
        *query.mutable_after() = cursor_.after();
        query.set_limit(static_cast<std::uint32_t>(limit_));
        proto::ReplicaPage listed;
        auto asked = co_await ask(std::move(query), &listed);
        CO_TRY(asked);
        std::string key = cursor_.after().key();
        proto::ReplicaQuery above_markers;
        for (const Entry& entry : listed.entries()) {
            const bool is_on_top = std::exchange(key, entry.key()) != entry.key();
            CO_TRY_ASSIGN(const auto here,
                          for_link(meta::named_version(view_, parts_->bucket, entry.key(),
                                                       meta::name_of_origin(entry.id()))));
            if (here) continue;
            CO_TRY_ASSIGN(const auto newest, for_link(view_.newest(parts_->bucket, key)));
            const bool covers = is_on_top && newest && was_sent(*newest);
            if (covers && newest && newest->delete_marker()) {
                proto::ReplicaQuery::Name* const name = above_markers.add_names();
                name->set_key(key);
                name->set_id(entry.id());
            } else {
                page_.add(Difference::only_there(covers), key, entry.id());
            }
        }
        auto judged = co_await judge_above_markers(std::move(above_markers));
        CO_TRY(judged);
        if (!listed.has_next()) co_return std::move(page_);
        if (listed.next().key() == cursor_.after().key() &&
            listed.next().marker() == cursor_.after().marker()) {
            co_return std::unexpected(s3client::Failure{.message = "its listing gets no further"});
        }
        next_.set_is_there(true);
        *next_.mutable_after() = listed.next();
        page_.next = base::hex_encode(base::as_bytes(next_.SerializeAsString()));
        co_return std::move(page_);
    }

  private:
    Task<Outcome<>> ask(proto::ReplicaQuery query, proto::ReplicaPage* answer) {
        query.set_epoch(epoch_);
        return ask_hamster(parts_, replica_call(*parts_, "", query.SerializeAsString()), answer);
    }

    [[nodiscard]] bool was_sent(const proto::Version& version) const {
        const proto::Copy* const copy = meta::copy_of(version, parts_->link);
        return copy != nullptr && copy->state() != proto::Copy::GIVEN_UP;
    }

    // One marker on top of another changes nothing for clients. The listing does not tell the kind.
    Task<Outcome<>> judge_above_markers(proto::ReplicaQuery query) {
        if (query.names().empty()) co_return Outcome<>();
        proto::ReplicaPage found;
        auto asked = co_await ask(std::move(query), &found);
        CO_TRY(asked);
        for (const Entry& entry : found.entries()) {
            page_.add(Difference::only_there(!entry.version().delete_marker()), entry.key(),
                      entry.id());
        }
        co_return Outcome<>();
    }

    // Also notes where the next page begins.
    Outcome<std::vector<meta::VersionEntry>> next_expected() {
        TRY_ASSIGN(const auto setting,
                   for_link(view_.setting(parts_->bucket, proto::BucketSetting::kReplication)));
        meta::ListQuery list;
        list.after = cursor_.after().key();
        list.limit = limit_;
        const auto marker = base::VersionId::from_bytes(cursor_.after().marker());
        TRY_ASSIGN(auto listed, for_link(view_.list_versions(parts_->bucket, list, marker)));
        if (listed.truncated && !listed.entries.empty()) {
            const meta::VersionEntry& last = listed.entries.back();
            next_.mutable_after()->set_key(last.key);
            next_.mutable_after()->set_marker(std::string(meta::marker_of(last).view()));
        } else {
            next_.set_is_there(true);
        }
        if (setting) rules_ = setting->replication();
        std::erase_if(listed.entries, [this](const meta::VersionEntry& entry) {
            return !is_wanted(entry) && why_left_out(entry.version, parts_->link, false).empty();
        });
        return std::move(listed.entries);
    }

    [[nodiscard]] bool is_wanted(const meta::VersionEntry& entry) const {
        return meta::is_wanted(rules_, parts_->link, entry.key, entry.version);
    }

    Outcome<bool> is_owed(const meta::VersionEntry& entry) {
        if (owed_key_ != entry.key) {
            TRY_ASSIGN(owed_,
                       for_link(meta::owed_of_key(view_, parts_->link, entry.key, kOwedRead)));
            owed_key_ = entry.key;
        }
        const std::string& place = meta::place_of(entry.version);
        return std::ranges::find(owed_, place, &meta::OwedEntry::place) != owed_.end() ||
               (owed_.size() == kOwedRead && place > owed_.back().place);
    }

    Outcome<> judge(const meta::VersionEntry& entry, const Entry* there,
                    const std::string& newer_place) {
        Difference difference = Difference::missing();
        if (there != nullptr) {
            VersionComparison found =
                compare_versions(seen_in_full(entry.version), seen_in_full(there->version()));
            if (is_wanted(entry) && !newer_place.empty() && there->place() >= newer_place) {
                found.add_wrong_order();
            }
            if (found.is_equal()) {
                ++page_.equal;
                page_.equal_bytes += entry.version.size();
                return {};
            }
            difference = Difference::of(found);
        }
        TRY_ASSIGN(const bool is_on_its_way, is_owed(entry));
        const std::string_view why = why_left_out(entry.version, parts_->link, is_wanted(entry));
        if (is_on_its_way) {
            difference = Difference::owed();
        } else if (!why.empty() && difference.kind != Kind::kKept) {
            difference.leave_out(why);
        }
        page_.add(std::move(difference), entry.key, meta::shown_id_of(entry.version));
        return {};
    }

    const LinkParts* parts_;
    const meta::View view_;
    const std::string epoch_;
    const proto::ReplicaCursor cursor_;
    const std::size_t limit_;
    proto::Replication rules_;
    proto::ReplicaCursor next_;
    ComparedPage page_;
    std::string owed_key_;
    std::vector<meta::OwedEntry> owed_;
};

}  // namespace
}  // namespace hamster_comparison

runtime::Task<s3client::Outcome<ComparedPage>> compare_with_hamster(const LinkParts* parts,
                                                                    std::string epoch,
                                                                    std::string after) {
    proto::ReplicaCursor cursor;
    const auto bytes = base::hex_decode(after);
    if (!bytes || !cursor.ParseFromString(*bytes)) {
        co_return std::unexpected(
            s3client::Failure{.message = "this is no position of a comparison: begin again"});
    }
    auto viewed = co_await parts->context->metadata->view();
    CO_TRY_ASSIGN(meta::View view, hamster_comparison::for_link(std::move(viewed)));
    hamster_comparison::Comparison comparison(parts, std::move(view), std::move(epoch), cursor);
    auto pass = cursor.is_there() ? comparison.from_there() : comparison.from_here();
    auto page = co_await std::move(pass);
    co_return page;
}

}  // namespace hamster::transfer
