// Two passes, page by page: each wanted version of this side is looked up there, and then each
// version of that side here. So neither the order nor the number of a key's versions matters.
#include <algorithm>
#include <map>
#include <utility>

#include "meta/schema/origin.h"
#include "meta/schema/replication.h"
#include "meta/view/named_versions.h"
#include "s3/ops/foreign/judging.h"
#include "s3/ops/foreign/replica_wire.h"
#include "s3/ops/object_headers.h"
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

std::string shown(const std::string& id) { return id.empty() ? "null" : base::as_valid_utf8(id); }

// An import stores the type that a version without one is served with.
std::string_view served_type(const proto::ObjectHeaders& headers) {
    if (headers.content_type().empty()) return "binary/octet-stream";
    return headers.content_type();
}

std::vector<std::string_view> differing_headers(const proto::ObjectHeaders& a,
                                                const proto::ObjectHeaders& b) {
    std::vector<std::string_view> names;
    const auto name_if = [&names](bool differs, std::string_view name) {
        if (differs) names.push_back(name);
    };
    const auto is_same = [](const proto::Pair& x, const proto::Pair& y) {
        return x.name() == y.name() && x.value() == y.value();
    };
    name_if(served_type(a) != served_type(b), "Content-Type");
    name_if(a.cache_control() != b.cache_control(), "Cache-Control");
    name_if(a.content_disposition() != b.content_disposition(), "Content-Disposition");
    name_if(a.content_encoding() != b.content_encoding(), "Content-Encoding");
    name_if(a.content_language() != b.content_language(), "Content-Language");
    name_if(a.expires() != b.expires(), "Expires");
    name_if(a.website_redirect() != b.website_redirect(), "website redirect");
    name_if(s3::ops::storage_class_of(a) != s3::ops::storage_class_of(b), "storage class");
    name_if(!std::ranges::is_permutation(a.user_metadata(), b.user_metadata(), is_same),
            "user metadata");
    name_if(!s3::ops::has_same_tags(a, b), "tags");
    return names;
}

struct Verdict {
    std::string faults = {};
    std::string kept = {};
};

Verdict verdict_on(const proto::Version& here, const proto::Version& there) {
    Verdict verdict;
    const auto fault_if = [&verdict](bool differs, std::string_view what) {
        if (differs) verdict.faults.append(verdict.faults.empty() ? "" : ", ").append(what);
    };
    fault_if(here.delete_marker() != there.delete_marker(), "kind");
    // An import from a Hamster gets whole seconds.
    fault_if(here.modified_ms() / 1000 != there.modified_ms() / 1000, "date");
    if (here.delete_marker() || there.delete_marker()) return verdict;
    fault_if(here.etag() != there.etag(), "ETag");
    fault_if(here.size() != there.size(), "size");
    for (const std::string_view name : differing_headers(here.headers(), there.headers())) {
        fault_if(true, name);
    }
    const proto::Retention& ours = here.retention();
    const proto::Retention& theirs = there.retention();
    const bool is_stricter = theirs.mode() > ours.mode() || theirs.until_ms() > ours.until_ms();
    const bool is_weaker = theirs.mode() < ours.mode() || theirs.until_ms() < ours.until_ms();
    fault_if(is_weaker, "retention");
    if (is_stricter) verdict.kept = "its retention there is longer or stricter";
    const bool is_held_here = here.legal_hold() == proto::LEGAL_HOLD_ON;
    const bool is_held_there = there.legal_hold() == proto::LEGAL_HOLD_ON;
    fault_if(is_held_here && !is_held_there, "legal hold");
    if (is_held_there && !is_held_here) {
        s3::ops::add_to_note(&verdict.kept, "it has a legal hold there");
    }
    return verdict;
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
        for (const Entry& entry : listed.entries()) {
            const bool is_on_top = std::exchange(key, entry.key()) != entry.key();
            CO_TRY_ASSIGN(const auto here,
                          for_link(meta::named_version(view_, parts_->bucket, entry.key(),
                                                       meta::name_of_origin(entry.id()))));
            if (here) continue;
            CO_TRY_ASSIGN(const auto newest, for_link(view_.newest(parts_->bucket, key)));
            const bool covers = is_on_top && newest && !newest->delete_marker() &&
                                meta::copy_of(*newest, parts_->link) != nullptr;
            page_.differences.push_back({covers ? Kind::kCovers : Kind::kOnlyThere,
                                         base::as_valid_utf8(key), shown(entry.id()),
                                         std::string(covers ? kCoversText : "it is only there")});
        }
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
        Difference difference{Kind::kMissing, entry.key, shown(meta::shown_id_of(entry.version)),
                              "it is not there"};
        if (there != nullptr) {
            Verdict verdict = verdict_on(entry.version, there->version());
            if (is_wanted(entry) && !newer_place.empty() && there->place() >= newer_place) {
                verdict.faults += verdict.faults.empty() ? "order" : ", order";
            }
            if (verdict.faults.empty() && verdict.kept.empty()) {
                ++page_.equal;
                page_.equal_bytes += entry.version.size();
                return {};
            }
            difference.kind = verdict.faults.empty() ? Kind::kKept : Kind::kDifferent;
            difference.text =
                verdict.faults.empty() ? verdict.kept : "it differs in " + verdict.faults;
        }
        TRY_ASSIGN(const bool is_on_its_way, is_owed(entry));
        const std::string_view why = why_left_out(entry.version, parts_->link, is_wanted(entry));
        if (is_on_its_way) {
            difference.kind = Kind::kOwed;
            difference.text = "it is on its way, or has failed";
        } else if (!why.empty() && difference.kind != Kind::kKept) {
            difference.kind = Kind::kLeftOut;
            difference.text.append(": ").append(why);
        }
        page_.differences.push_back(std::move(difference));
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
