#include "transfer/import/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>

#include "base/encoding.h"
#include "crypto/digest.h"
#include "transfer/seen_version.h"

namespace hamster::transfer {

namespace {

// As in meta::is_same_version(): within a second, a null version is not fetched again.
std::uint64_t compared_date_of(const s3client::ListedVersion& version) {
    return version.id.empty() ? version.modified_ms / 1000 * 1000 : version.modified_ms;
}

SeenVersion seen_by_import(const s3client::ListedVersion& version) {
    SeenVersion seen = seen_in_listing(version);
    seen.modified_ms = compared_date_of(version);
    return seen;
}

void judge_namesakes(const s3client::ListedVersion& there, const ComparedVersion& here,
                     bool is_in_order, ImportTally* tally) {
    VersionComparison found = compare_versions(seen_by_import(there), seen_by_import(here.listed));
    const bool is_overwritten = here.is_written_here && !found.is_equal();
    if (!is_in_order) found.add_wrong_order();
    if (found.is_equal() && here.is_unreadable) {
        tally->find(proto::Finding::DIFFERENT, there,
                    "its bytes cannot be read here: see `hamster objects -lost`. Put them back "
                    "from a file, or delete this version here and import again");
    } else if (found.is_equal()) {
        proto::ImportCounts& counts = tally->counts;
        counts.set_equal(counts.equal() + 1);
        counts.set_equal_bytes(counts.equal_bytes() + (there.is_marker ? 0 : there.size));
    } else if (is_overwritten) {
        tally->find(proto::Finding::WRITTEN_HERE, there,
                    "a client has written it here, and it stays: " + found.text());
    } else {
        tally->find(proto::Finding::DIFFERENT, there, found.text());
    }
}

void judge_only_here(const ComparedVersion& here, bool is_live_there, ImportTally* tally) {
    const bool covers = is_live_there && here.listed.is_latest;
    const auto differs = [&](std::string_view why) {
        tally->find(proto::Finding::DIFFERENT, here.listed, why);
    };
    if (covers && here.expires_only_here) {
        differs(
            "this delete marker of a lifecycle rule hides the object here. At the source no such "
            "rule expires it. Give the bucket the rules of the source, and delete this version "
            "here");
    } else if (here.is_written_here) {
        tally->find(
            proto::Finding::WRITTEN_HERE, here.listed,
            fmt::format("{}{}",
                        here.is_of_lifecycle ? "a lifecycle rule has made this delete marker here"
                                             : "a client has written it here",
                        covers ? ". It covers the current version of the source" : ""));
    } else if (covers && here.listed.is_marker) {
        differs(
            "the source has removed this delete marker. Here it still hides the object: delete "
            "this version here");
    } else if (covers) {
        differs(
            "the source has removed this version, and serves an older one. Here it is still the "
            "current one: delete this version here");
    } else if (here.listed.is_latest && !here.listed.is_marker) {
        differs(
            "the source has removed this object, but here it is still served. If it was "
            "deleted on purpose, delete it here too");
    } else {
        tally->find(proto::Finding::DELETED_AT_SOURCE, here.listed,
                    "the source does not have it any more; it stays here");
    }
}

}  // namespace

void compare_sides(ComparedSide* source, ComparedSide* own, ImportTally* tally) {
    std::vector<ComparedVersion>& there = source->versions;
    std::vector<ComparedVersion>& here = own->versions;
    std::map<std::string_view, std::size_t> unmatched;
    for (std::size_t i = 0; i < here.size(); ++i) unmatched.emplace(here[i].listed.id, i);

    // Both sides are judged up to their last version that the other one has too.
    std::map<std::size_t, std::size_t> partners;
    std::vector<std::size_t> matched;
    std::size_t there_end = 0;
    for (std::size_t i = 0; i < there.size(); ++i) {
        const auto partner = unmatched.find(there[i].listed.id);
        if (partner == unmatched.end()) continue;
        partners.emplace(i, partner->second);
        matched.push_back(partner->second);
        unmatched.erase(partner);
        there_end = i + 1;
    }
    std::ranges::sort(matched);
    std::size_t here_end = matched.empty() ? 0 : matched.back() + 1;
    // And to their end, if the other one has nothing more that could be a partner.
    if (!own->has_more) there_end = there.size();
    if (!source->has_more) here_end = here.size();
    if (there_end == 0 && here_end == 0 && !there.empty() && !here.empty()) {
        // Nothing in common so far. The side that ends later has no partners further down.
        if (there.back().listed.modified_ms >= here.back().listed.modified_ms) {
            there_end = there.size();
        } else {
            here_end = here.size();
        }
    }

    std::size_t rank = 0;
    for (std::size_t i = 0; i < there_end; ++i) {
        if (const auto partner = partners.find(i); partner != partners.end()) {
            const bool is_in_order = matched[rank++] == partner->second;
            judge_namesakes(there[i].listed, here[partner->second], is_in_order, tally);
        } else {
            tally->find(proto::Finding::MISSING, there[i].listed, "only the source has it");
        }
    }
    const bool is_live_there =
        !there.empty() && there.front().listed.is_latest && !there.front().listed.is_marker;
    for (std::size_t i = 0; i < here_end; ++i) {
        if (!std::ranges::binary_search(matched, i)) judge_only_here(here[i], is_live_there, tally);
    }
    there.erase(there.begin(), there.begin() + static_cast<std::ptrdiff_t>(there_end));
    here.erase(here.begin(), here.begin() + static_cast<std::ptrdiff_t>(here_end));
}

std::string chained(const std::string& digest, const s3client::ListedVersion& version) {
    std::string bytes = digest;
    const auto put_text = [&bytes](std::string_view text) {
        base::put_be32(bytes, static_cast<std::uint32_t>(text.size()));
        bytes += text;
    };
    put_text(version.key);
    put_text(version.id);
    put_text(version.is_marker ? std::string_view() : version.etag);
    bytes += version.is_marker ? '\1' : '\0';
    base::put_be64(bytes, compared_date_of(version));
    base::put_be64(bytes, version.is_marker ? 0 : version.size);
    return crypto::sha256(base::as_bytes(bytes));
}

}  // namespace hamster::transfer
