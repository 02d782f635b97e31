#include "cli/text/import_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/units.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace {

std::string import_row(std::string_view name, std::string_view text) {
    return text.empty() ? std::string() : fmt::format("  {:<18} {}\n", name, text);
}

std::string import_amount(std::uint64_t versions, std::uint64_t bytes) {
    return base::count_text(versions, "version") + ", " + base::bytes_text(bytes);
}

std::string import_word(std::string word) {
    std::ranges::replace(word, '_', ' ');
    return shown_text(word);
}

std::string import_count_rows(const admin::ImportJob& job, const admin::ImportCounts& counts) {
    std::string text = import_row(
        "at the source", fmt::format("{}, {}; {} of the versions are delete markers",
                                     base::count_text(counts.keys, "key"),
                                     import_amount(counts.versions, counts.bytes), counts.markers));
    text += import_row(job.dry_run ? "to copy" : "new",
                       import_amount(counts.new_versions, counts.new_bytes));
    const auto if_any = [&text](std::string_view name, std::uint64_t count) {
        if (count > 0) text += import_row(name, std::to_string(count));
    };
    if (job.stage != "survey") {
        text += import_row("copied", import_amount(counts.copied, counts.copied_bytes));
        if_any("with a lock", counts.locked);
        if_any("new tags or locks", counts.updated);
        if_any("here already", counts.unchanged);
    }
    if_any("left out", counts.left_out);
    if_any("not kept", counts.not_kept);
    if (job.stage == "compare") {
        text += import_row("equal", import_amount(counts.equal, counts.equal_bytes));
        text += import_row("missing", std::to_string(counts.missing));
        text += import_row("different", std::to_string(counts.different));
        if_any("deleted at source", counts.deleted_at_source);
        if_any("written here", counts.written_here);
    }
    return text;
}

}  // namespace

std::string import_progress_text(const admin::ImportJob& job) {
    const admin::ImportCounts& counts = job.counts;
    std::string text;
    if (job.stage == "copy") {
        text =
            fmt::format("copying: {} of {}, {} of {}, {}/s", counts.copied,
                        base::count_text(std::max(counts.new_versions, counts.copied), "version"),
                        base::bytes_text(counts.copied_bytes),
                        base::bytes_text(std::max(counts.new_bytes, counts.copied_bytes)),
                        base::bytes_text(job.bytes_per_s));
    } else if (job.stage == "compare") {
        const std::uint64_t seen = counts.equal + counts.missing + counts.different;
        text = fmt::format("comparing: {} of {}", seen,
                           base::count_text(std::max(counts.versions, seen), "version"));
    } else {
        text = "looking: " + import_amount(counts.versions, counts.bytes);
    }
    if (!job.error.empty()) return text + "; waits: " + shown_text(job.error);
    if (job.seconds_left) text += ", " + base::duration_text(*job.seconds_left) + " left";
    return text;
}

std::string import_summary_text(const admin::ImportJob& job) {
    std::string text =
        fmt::format("{} {} from {}{}: {}\n", job.dry_run ? "Dry run" : "Import", job.number,
                    shown_text(job.url),
                    job.source_kind.empty() ? "" : " (" + shown_text(job.source_kind) + ")",
                    shown_text(job.state));
    text +=
        import_row("began", job.began + (job.user.empty() ? "" : " by " + shown_text(job.user)));
    text += import_row("ended", job.ended.value_or(""));
    if (job.is_running()) text += import_row("now", import_progress_text(job));
    if (job.limit_bytes_per_s > 0) {
        text += import_row("limit", base::bytes_text(job.limit_bytes_per_s) + "/s");
    }
    text +=
        import_row("buckets", job.buckets.empty()
                                  ? fmt::format("all ({})", job.bucket_count)
                                  : shown_text(fmt::format("{}", fmt::join(job.buckets, ", "))));
    return text + import_count_rows(job, job.counts);
}

std::string import_room_text(const admin::ImportRoom& room) {
    return import_row("room", fmt::format("{}: it needs about {} with profile {}, and {} are free",
                                          room.fits ? "fits" : "DOES NOT FIT",
                                          base::bytes_text(room.needed_bytes), room.profile,
                                          base::bytes_text(room.free_bytes)));
}

std::string import_verdict_text(const admin::ImportJob& job) {
    if (job.is_running()) return "It is still running.\n";
    if (job.state != "done") {
        return fmt::format(
            "It {}. {}\n",
            job.state == "stopped" ? "was stopped" : "has failed: " + shown_text(job.error),
            job.dry_run ? "Nothing was changed."
                        : "What is copied stays. Run it again to copy the rest.");
    }
    if (job.dry_run) {
        return fmt::format("{}Nothing was changed: this is a dry run.\n",
                           job.complete ? "" : "Something would be left out. ");
    }
    return job.complete ? "Complete: every version of the source is here.\n"
                        : "NOT complete: something is left out, missing or different. Mend what "
                          "the findings name, and run it again.\n";
}

std::string import_bucket_text(const admin::ImportJob& job, const admin::ImportedBucket& bucket) {
    std::string text = "Bucket " + shown_text(bucket.name);
    if (bucket.left_out) return text + ": left out\n";
    text += bucket.was_here ? ", which was here before\n" : "\n";
    text += import_row("versioning", bucket.versioning + (bucket.has_lock ? ", object lock" : ""));
    text += import_row("settings kept",
                       shown_text(fmt::format("{}", fmt::join(bucket.settings, ", "))));
    text += import_count_rows(job, bucket.counts);
    text += import_row("digest at source", bucket.source_digest);
    return text + import_row("digest here", bucket.own_digest);
}

std::string import_finding_line(const admin::ImportFinding& finding) {
    std::string what = shown_text(finding.bucket);
    if (!finding.key.empty()) what += "/" + shown_text(finding.key);
    if (!finding.version_id.empty()) what += " (version " + shown_text(finding.version_id) + ")";
    if (!what.empty() && !finding.text.empty()) what += ": ";
    return fmt::format("  {:<18} {}{}\n", import_word(finding.kind), what,
                       shown_text(finding.text));
}

std::string import_list_line(const admin::ImportJob& job) {
    const bool lacks = job.state == "done" && !job.complete;
    return fmt::format(
        "{:>4}  {}  {:<10}  {}  {}\n", job.number, job.began, lacks ? "incomplete" : job.state,
        shown_text(job.url),
        job.dry_run ? "dry run" : import_amount(job.counts.copied, job.counts.copied_bytes));
}

std::string iam_import_text(const admin::IamImport& outcome, bool is_dry_run) {
    std::string text =
        is_dry_run ? "Users and policies, as they would be (dry run):\n" : "Users and policies:\n";
    if (outcome.items.empty()) text += "  none\n";
    for (const admin::IamItem& item : outcome.items) {
        text += fmt::format("  {:<10} {} {}{}{}\n", import_word(item.outcome),
                            shown_text(item.kind), shown_text(item.name),
                            item.text.empty() ? "" : ": ", shown_text(item.text));
    }
    return text;
}

}  // namespace hamster::cli
