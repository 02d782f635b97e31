#include "cli/text/record_text.h"

#include <fmt/format.h>

#include "admin/wording/records.h"
#include "base/time_input.h"
#include "base/units.h"
#include "cli/text/sentence_text.h"
#include "cli/text/shown_text.h"

namespace hamster::cli {

std::string record_line(const admin::AuditRecord& record) {
    return fmt::format("{}  #{}  {}", escape_for_display(record.time), record.sequence,
                       sentence_text(admin::wording::record_sentence(record)));
}

std::string extent_text(const admin::FeedExtent& feed) {
    const std::string limits =
        fmt::format("{} of {}, kept for {}", base::bytes_text(feed.bytes),
                    base::bytes_text(feed.max_bytes), base::span_text(feed.max_age_seconds * 1000));
    if (!feed.oldest) return "no records, " + limits;
    return fmt::format("records {} to {}, since {}, {}", feed.first_sequence, feed.last_sequence,
                       *feed.oldest, limits);
}

std::string reach_text(const admin::AuditPage& page) {
    const admin::FeedExtent& feed = page.feed;
    std::string text = feed.oldest ? fmt::format("The feed reaches back to {}.", *feed.oldest)
                                   : "The feed is empty.";
    text += feed.has_dropped
                ? fmt::format(" Older records have left it: it keeps {}, and {} at most.\n",
                              base::span_text(feed.max_age_seconds * 1000),
                              base::bytes_text(feed.max_bytes))
                : " Nothing was recorded before.\n";
    for (const std::string& time : page.recoveries) {
        text += fmt::format(
            "The recovery or move at {} may have undone changes, with their records. "
            "`-kind recovered` shows it.\n",
            time);
    }
    return text;
}

}  // namespace hamster::cli
