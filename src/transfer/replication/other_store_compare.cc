// Compares whole keys with a store that makes its own ids and dates.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/encoding.h"
#include "meta/schema/origin.h"
#include "meta/schema/replication.h"
#include "transfer/replication/other_store.h"

namespace hamster::transfer::other_store {

using runtime::Task;
using s3client::Outcome;

namespace {

// Each costs two requests.
constexpr std::size_t kComparedAtOnce = 100;

struct VersionHere {
    proto::Version version = {};  // without its parts
    bool is_owed = false;
    bool is_wanted = false;
};
struct VersionThere {
    s3client::ListedVersion listed = {};
    std::optional<s3client::Described> described = {};
    bool is_matched = false;
};
// Newest first.
struct KeySides {
    std::vector<VersionHere> here = {};
    std::vector<VersionThere> there = {};
    bool has_rule = false;  // the key is here, and under the prefix of a rule of the link
};
struct KeysOfPage {
    std::map<std::string, KeySides> keys = {};
    std::string last = {};  // both sides are whole up to this key; empty: to the end

    void end_at(const std::string& key) {
        if (last.empty() || key < last) last = key;
    }
};

bool has_rule_for(const proto::Replication& rules, std::uint64_t link, std::string_view key) {
    return std::ranges::any_of(rules.rules(), [&](const proto::Replication::Rule& rule) {
        return rule.link() == link && key.starts_with(rule.prefix());
    });
}

// Both sides are read to the end of a key, but never more than kMostVersionsOfKey + 1 of one.
Result<void> read_keys_here(const meta::View& view, const LinkParts& parts,
                            const std::string& after, KeysOfPage* out) {
    TRY_ASSIGN(const auto stored, view.setting(parts.bucket, proto::BucketSetting::kReplication));
    const proto::BucketSetting setting = stored.value_or(proto::BucketSetting());
    meta::ListQuery query;
    query.after = after;
    query.limit = kComparedAtOnce;
    std::optional<base::VersionId> marker;
    std::set<std::string> owed;
    std::string key;
    for (std::size_t count = 0;;) {
        TRY_ASSIGN(auto page, view.list_versions(parts.bucket, query, marker));
        for (meta::VersionEntry& entry : page.entries) {
            if ((entry.key != key && count >= kComparedAtOnce) ||
                (entry.key == key && out->keys[key].here.size() > kMostVersionsOfKey)) {
                out->end_at(key);
                return {};
            }
            if (entry.key != key) {
                key = entry.key;
                out->keys[key].has_rule = has_rule_for(setting.replication(), parts.link, key);
                TRY_ASSIGN(const auto rows,
                           meta::owed_of_key(view, parts.link, key, kMostVersionsOfKey));
                owed.clear();
                for (const meta::OwedEntry& row : rows) owed.insert(row.place);
            }
            ++count;
            marker = meta::marker_of(entry);
            entry.version.clear_parts();
            out->keys[key].here.push_back(
                {.version = entry.version,
                 .is_owed = owed.contains(meta::place_of(entry.version)),
                 .is_wanted =
                     meta::is_wanted(setting.replication(), parts.link, key, entry.version)});
        }
        if (!page.truncated || page.entries.empty()) return {};
        query.after = key;
    }
}

Task<Outcome<>> read_keys_there(const LinkParts* parts, std::string after, KeysOfPage* out) {
    s3client::Listing listing{.bucket = parts->remote_bucket,
                              .after = {.key = std::move(after)},
                              .limit = kComparedAtOnce + 1};
    std::string key;
    for (std::size_t count = 0;;) {
        const auto page = co_await s3client::list_versions(parts->client, listing);
        CO_TRY(page);
        for (const s3client::ListedVersion& listed : page->versions) {
            if (!out->last.empty() && listed.key > out->last) co_return Outcome<>();
            if ((listed.key != key && count >= kComparedAtOnce) ||
                (listed.key == key && out->keys[key].there.size() > kMostVersionsOfKey)) {
                out->end_at(key);
                co_return Outcome<>();
            }
            key = listed.key;
            ++count;
            out->keys[key].there.push_back({.listed = listed});
        }
        if (!page->is_truncated) co_return Outcome<>();
        listing.after = page->next;
    }
}

// For each version here, the index of its copy there, or the number of all that are there.
std::vector<std::size_t> match_copies(std::uint64_t link, KeySides* sides) {
    std::vector<VersionThere>& there = sides->there;
    const std::size_t none = there.size();
    std::map<std::string, std::size_t> by_mark;
    std::map<std::string, std::size_t> markers;
    std::map<std::string, std::size_t> by_id;
    for (std::size_t at = 0; at < none; ++at) {
        const VersionThere& one = there[at];
        by_id[one.listed.id] = at;
        if (one.described) by_mark[mark_in(one.described->version)] = at;
        if (one.listed.is_marker) markers[id_there(one.listed)] = at;
    }
    std::vector<std::size_t> copies;
    for (const VersionHere& here : sides->here) {
        const proto::Copy* copy = meta::copy_of(here.version, link);
        const bool is_marker = here.version.delete_marker();
        const auto& index = is_marker ? markers : by_mark;
        const std::string noted = copy == nullptr ? "" : copy->remote_version();
        const auto found = index.find(is_marker ? noted : mark_of(here.version));
        std::size_t at = found == index.end() ? none : found->second;
        const auto namesake = by_id.find(meta::shown_id_of(here.version));
        if (at == none && namesake != by_id.end() &&
            is_original_of(here.version, there[namesake->second].listed)) {
            at = namesake->second;
        }
        copies.push_back(at);
        if (at != none) there[at].is_matched = true;
    }
    // Other markers by their position: directly above the copy of what is below them.
    std::size_t below = none;
    for (std::size_t at = copies.size(); at-- > 0;) {
        const VersionHere& here = sides->here[at];
        if (copies[at] == none && here.version.delete_marker() && here.is_wanted && below > 0 &&
            there[below - 1].listed.is_marker && !there[below - 1].is_matched) {
            copies[at] = below - 1;
            there[below - 1].is_matched = true;
        }
        if (copies[at] != none) below = copies[at];
    }
    return copies;
}

// Without what such stores change, whichever side it is of.
SeenVersion seen_at_any_store(const proto::Version& version) {
    SeenVersion seen = seen_in_full(version);
    seen.content_type = version.headers().content_type();  // each has its own default
    // Some drop a header without a value, and some keep whole seconds.
    if (seen.user_metadata) {
        std::erase_if(*seen.user_metadata, [](const auto& pair) {
            return pair.first == kMarkName || pair.second.empty();
        });
    }
    if (seen.retention) seen.retention->until_ms -= seen.retention->until_ms % 1000;
    return seen;
}

// `copy` is null if there is none. Empty text: there is nothing to say.
Task<Outcome<Difference>> judge_version(const LinkParts* parts, const VersionHere* here,
                                        const VersionThere* copy) {
    using Kind = Difference::Kind;
    if (here->is_owed) co_return Difference::owed();
    if (copy == nullptr) {
        const proto::Copy* noted = meta::copy_of(here->version, parts->link);
        if (here->version.delete_marker() && noted != nullptr &&
            noted->state() == proto::Copy::DONE && noted->remote_version().empty()) {
            co_return Difference{
                .kind = Kind::kKept,
                .text = "the remote makes no marker for a key that is deleted already"};
        }
        if (noted != nullptr && noted->remote_version() == "null") {
            co_return Difference{.kind = Kind::kKept,
                                 .text = "the remote keeps no versions of a folder"};
        }
        co_return Difference::missing();
    }
    std::optional<proto::Version> shown;
    if (copy->described) {
        proto::Version there = copy->described->version;
        s3client::VersionName name{parts->remote_bucket, copy->listed.key, id_there(copy->listed)};
        const auto tags = co_await s3client::tags_of(parts->client, std::move(name));
        CO_TRY(tags);
        there.mutable_headers()->mutable_tags()->Assign(tags->begin(), tags->end());
        shown = std::move(there);
    }
    co_return Difference::of(compare_with_copy(here->version, copy->listed, shown,
                                               parts->context->world->clock.unix_ms()));
}

// A second marker, or a version that has arrived twice.
bool serves_the_same(const proto::Version& here, const VersionThere& there) {
    if (here.delete_marker()) return there.listed.is_marker;
    if (!there.described || mark_in(there.described->version) != mark_of(here)) return false;
    const bool has_other_etag = here.has_origin() || there.described->version.has_encryption();
    return there.listed.size == here.size() && (has_other_etag || there.listed.etag == here.etag());
}

Task<Outcome<>> compare_key(const LinkParts* parts, std::string key, KeySides* sides,
                            ComparedPage* page) {
    using Kind = Difference::Kind;
    if (std::max(sides->here.size(), sides->there.size()) > kMostVersionsOfKey) {
        page->differences.push_back(
            {.kind = sides->has_rule ? Kind::kUnchecked : Kind::kKept,
             .key = key,
             .text =
                 fmt::format("not compared: it has more than {} versions", kMostVersionsOfKey)});
        co_return Outcome<>();
    }
    for (VersionThere& there : sides->there) {
        if (there.listed.is_marker || sides->here.empty()) continue;
        s3client::VersionName name{parts->remote_bucket, key, id_there(there.listed)};
        auto described = co_await describe_there(parts, std::move(name));
        if (!described && described.error().status != 400)
            co_return std::unexpected(described.error());
        if (described) there.described = std::move(*described);
    }
    const std::vector<std::size_t> copies = match_copies(parts->link, sides);
    std::size_t above = 0;
    for (std::size_t at = 0; at < copies.size(); ++at) {
        const VersionHere& here = sides->here[at];
        const VersionThere* copy =
            copies[at] < sides->there.size() ? &sides->there[copies[at]] : nullptr;
        const std::string_view why = why_left_out(here.version, parts->link, here.is_wanted);
        Difference difference;
        if (here.is_owed || here.is_wanted || !why.empty()) {
            auto judged = co_await judge_version(parts, &here, copy);
            CO_TRY_ASSIGN(difference, judged);
        }
        if (!why.empty() && !difference.text.empty() && difference.kind != Kind::kOwed) {
            difference.leave_out(why);
        }
        if (copy != nullptr && std::exchange(above, copies[at]) > copies[at]) {
            VersionComparison found;
            found.add_wrong_order();
            difference = Difference::of(found);
        }
        if (!difference.text.empty()) {
            page->add(std::move(difference), key, meta::shown_id_of(here.version));
        } else if (here.is_wanted || !why.empty()) {
            ++page->equal;
            page->equal_bytes += here.version.size();
        }
    }
    const bool has_current_copy = !copies.empty() && copies.front() < sides->there.size();
    for (const VersionThere& there : sides->there) {
        if (there.is_matched) continue;
        const bool covers = has_current_copy && &there == &sides->there.front() &&
                            !serves_the_same(sides->here.front().version, there);
        page->add(Difference::only_there(covers), key, s3client::one_line(there.listed.id));
    }
    co_return Outcome<>();
}

}  // namespace

VersionComparison compare_with_copy(const proto::Version& here,
                                    const s3client::ListedVersion& listed,
                                    const std::optional<proto::Version>& shown,
                                    std::uint64_t now_ms) {
    SeenVersion original = seen_at_any_store(here);
    SeenVersion copy = shown ? seen_at_any_store(*shown) : seen_in_listing(listed);
    // Such a store makes these itself, writes them in its own way, or drops them.
    original.modified_ms.reset();
    original.storage_class.reset();
    original.expires.reset();
    original.website_redirect.reset();
    if (here.headers().content_type().empty()) original.content_type.reset();
    // The ETag of an encrypted object is no MD5, and that of an imported one need not be.
    if (here.has_origin() || (shown && shown->has_encryption())) original.etag.reset();
    // A retention that has ended cannot be sent.
    if (!is_retained(here, now_ms)) {
        original.retention = SeenVersion::Retention{};
        if (shown && !is_retained(*shown, now_ms)) copy.retention = original.retention;
    }
    return compare_versions(original, copy);
}

Task<Outcome<ComparedPage>> compare_page(const LinkParts* parts, std::string after) {
    const auto key = base::hex_decode(after);
    if (!key)
        co_return std::unexpected(
            s3client::Failure{.message = "the comparison cannot go on there. Begin it again"});
    KeysOfPage sides;
    {
        const auto view = co_await parts->context->metadata->view();
        if (!view) co_return failure_here(view.error());
        const auto read = read_keys_here(*view, *parts, *key, &sides);
        if (!read) co_return failure_here(read.error());
    }
    const auto listed = co_await read_keys_there(parts, *key, &sides);
    CO_TRY(listed);
    runtime::Clock* const clock = &parts->context->world->clock;
    const runtime::Time enough = clock->now() + std::chrono::seconds(3);
    ComparedPage page;
    for (auto& one : sides.keys) {
        if (!sides.last.empty() && one.first > sides.last) break;
        const auto compared = co_await compare_key(parts, one.first, &one.second, &page);
        CO_TRY(compared);
        if (clock->now() > enough) sides.end_at(one.first);
    }
    page.next = base::hex_encode(base::as_bytes(sides.last));
    co_return page;
}

}  // namespace hamster::transfer::other_store
