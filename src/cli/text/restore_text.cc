#include "cli/text/restore_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/units.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace {

constexpr std::ptrdiff_t kSampleKeys = 5;  // of each outcome

std::string restored_subject(const std::string& bucket, const std::string& prefix) {
    if (prefix.empty()) return "bucket " + shown_text(bucket);
    return fmt::format("prefix \"{}\" of bucket {}", shown_text(prefix), shown_text(bucket));
}

std::string remark_on_key(const admin::RestoreKey& key) {
    if (!key.removed_at) {
        if (!key.modified) return "";
        return fmt::format("  ({}, of {})", base::bytes_text(key.size.value_or(0)), *key.modified);
    }
    std::string who;
    if (key.removed_by_user) who = " by " + shown_text(*key.removed_by_user);
    if (key.removed_by_rule) {
        who = fmt::format(" by the lifecycle rule \"{}\"", shown_text(*key.removed_by_rule));
    }
    return fmt::format("  (removed at {}{})", *key.removed_at, who);
}

// For each outcome that occurs, its count and its keys among `keys`.
std::string outcomes_table(const admin::RestoreCounts& counts,
                           const std::vector<admin::RestoreKey>& keys) {
    struct Row {
        std::string_view outcome;
        std::uint64_t count;
        std::string meaning;
    };
    const Row rows[] = {
        {"restored", counts.restored,
         fmt::format("the version of that time, as a new one ({})",
                     base::bytes_text(counts.restored_bytes))},
        {"deleted", counts.deleted, "did not exist then: a delete marker"},
        {"unchanged", counts.unchanged, "as they were already"},
        {"removed", counts.removed, "NOT restored: the version of that time was removed for good"},
        {"lost", counts.lost, "NOT restored: the version of that time cannot be read"},
        {"written", counts.written, "NOT restored: changed after the restore began"}};
    std::string text;
    for (const Row& row : rows) {
        if (row.count == 0) continue;
        text += fmt::format("{:>9} {:<9}  {}\n", row.count, row.outcome, row.meaning);
        std::uint64_t shown = 0;
        for (const admin::RestoreKey& key : keys) {
            if (key.outcome != row.outcome) continue;
            text += fmt::format("{:12}{}{}\n", "", shown_text(key.key), remark_on_key(key));
            ++shown;
        }
        if (shown > 0 && shown < row.count) {
            text += fmt::format("{:12}and {} more\n", "", row.count - shown);
        }
    }
    return text;
}

std::string unknown_removals_text(const std::string& before) {
    return fmt::format(
        "Not known: whether versions were removed for good before {}, because the feed\n"
        "does not reach further back. Such a key gets an older version, or a delete marker.\n",
        before);
}

std::string notes_on_preview(const admin::RestorePreview& whole) {
    std::string text;
    if (whole.unknown_before) text += unknown_removals_text(*whole.unknown_before);
    if (whole.counts.changed() == 0) return text;
    if (whole.expiring > 0) {
        text += fmt::format(
            "A lifecycle rule will delete {} of the restored keys again within a day. Change the "
            "rule first.\n",
            whole.expiring);
    }
    if (whole.expires_old_versions) {
        text +=
            "A lifecycle rule removes old versions here. It goes on meanwhile, and will remove "
            "what an undo needs.\n";
    }
    if (whole.counts.restored == 0) return text;
    if (whole.locked_before > 0) {
        text += fmt::format(
            "For {} of the restored keys, the old version has a legal hold or a running "
            "retention.\n"
            "That lock stays on the old version: the new one does not get it.\n",
            whole.locked_before);
    }
    if (whole.locks_new_versions) {
        text += "The new versions get the default retention of the bucket.\n";
    }
    return text + fmt::format("No bytes are copied, but the usage of the bucket grows by {}{}.\n",
                              base::bytes_text(whole.counts.restored_bytes),
                              whole.has_quota ? ". A quota does not stop the restore,\nbut may "
                                                "refuse other writes afterwards"
                                              : "");
}

std::string outcome_headline(const admin::RestoreJob& job) {
    const std::string subject = restored_subject(job.bucket, job.prefix);
    if (job.exact) return fmt::format("Done: {} is as it was at {}.\n", subject, job.to);
    if (job.is_running()) {
        return fmt::format("The restore of {} to {} is running: {}.\n", subject, job.to,
                           restore_progress_text(job.counts.keys(), job.expected_keys));
    }
    if (job.state == "done") {
        return fmt::format("Done, but {} {} exactly as it was at {}.\n", subject,
                           job.counts.left_out() > 0 ? "is not" : "may not be", job.to);
    }
    return fmt::format(
        "The restore of {} to {} is not complete: {}.\n", subject, job.to,
        job.state == "suspended" ? "versioning was suspended meanwhile" : "it was stopped");
}

}  // namespace

void add_preview_page(const admin::RestorePreview& page, admin::RestorePreview* whole) {
    if (whole->to.empty()) whole->seconds_ago = page.seconds_ago;
    whole->to = page.to;
    admin::RestoreCounts& counts = whole->counts;
    counts.restored += page.counts.restored;
    counts.restored_bytes += page.counts.restored_bytes;
    counts.deleted += page.counts.deleted;
    counts.unchanged += page.counts.unchanged;
    counts.removed += page.counts.removed;
    counts.lost += page.counts.lost;
    whole->expiring += page.expiring;
    whole->locked_before += page.locked_before;
    whole->unknown_before = std::max(whole->unknown_before, page.unknown_before);
    whole->expires_old_versions = whole->expires_old_versions || page.expires_old_versions;
    whole->locks_new_versions = page.locks_new_versions;
    whole->has_quota = page.has_quota;
    for (const admin::RestoreKey& key : page.keys) {
        const auto kept = std::ranges::count(whole->keys, key.outcome, &admin::RestoreKey::outcome);
        if (kept < kSampleKeys) whole->keys.push_back(key);
    }
}

bool would_be_exact(const admin::RestorePreview& whole) {
    return whole.counts.left_out() == 0 && !whole.unknown_before;
}

std::string restore_key_line(const admin::RestoreKey& key) {
    return fmt::format("{:<9} {}{}\n", key.outcome, shown_text(key.key), remark_on_key(key));
}

std::string restore_preview_text(const std::string& bucket, const std::string& prefix,
                                 const admin::RestorePreview& whole) {
    return fmt::format("To bring {} back to {} (UTC, {} ago):\n{}{}",
                       restored_subject(bucket, prefix), whole.to,
                       base::duration_text(whole.seconds_ago),
                       outcomes_table(whole.counts, whole.keys), notes_on_preview(whole));
}

std::string restore_outcome_text(const admin::RestoreJob& job, const std::string& node_flags) {
    std::string text = outcome_headline(job) + outcomes_table(job.counts, job.left_out);
    if (job.unknown_before) text += unknown_removals_text(*job.unknown_before);
    const auto command = [&](const std::string& to, std::string_view more) {
        return fmt::format(
            "hamster restore {} -to {}{}{} {}\n", shell_word(job.bucket), shell_word(to),
            job.prefix.empty() ? "" : " -prefix " + shell_word(job.prefix), more, node_flags);
    };
    if (job.is_running()) return text;
    if (job.state != "done") {
        text += "To go on:\n  " + command(job.to, "");
    } else if (job.counts.left_out() > job.left_out.size()) {
        text +=
            "To list all keys that are not as they were:\n  " + command(job.to, " -dry-run -all");
    }
    if (job.counts.changed() > 0) text += "To undo it:\n  " + command(job.began, "");
    return text;
}

std::string restore_progress_text(std::uint64_t keys, std::uint64_t expected_keys) {
    if (keys >= expected_keys) return base::count_text(keys, "key");
    return fmt::format("{} of {} keys, {} %", keys, expected_keys, keys * 100 / expected_keys);
}

}  // namespace hamster::cli
