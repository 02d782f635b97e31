#include "cli/text/target_text.h"

#include <fmt/format.h>

#include "base/units.h"
#include "cli/text/shown_text.h"
#include "meta/schema/feed.h"

namespace hamster::cli {

std::string backlog_text(const admin::TargetStatus& target) {
    std::string text = "nothing waits";
    if (target.waiting > 0) {
        const bool is_export = target.name == meta::kAuditExport;
        text = fmt::format("{} {} for {}",
                           base::count_text(target.waiting, is_export ? "record" : "event"),
                           target.waiting == 1 ? "waits," : "wait, the oldest",
                           base::duration_text(target.oldest_seconds));
    }
    if (target.feed_percent > 0) text += fmt::format(" ({} % of the feed)", target.feed_percent);
    if (target.skipped > 0) text += fmt::format("; {} skipped", target.skipped);
    if (target.lost > 0) {
        text += fmt::format("; {} LOST, the last {} ago", target.lost,
                            base::duration_text(target.seconds_since_loss.value_or(0)));
    }
    return text;
}

std::string failure_text(const admin::TargetStatus& target) {
    if (target.error.empty()) return {};
    return fmt::format("for {}: {}", base::duration_text(target.failing_seconds),
                       escape_for_display(target.error));
}

std::string target_lines(const admin::TargetStatus& target) {
    std::string text = target.name == meta::kAuditExport
                           ? "export    of the audit log: "
                           : fmt::format("webhook   {}: ", escape_for_display(target.name));
    text += backlog_text(target) + "\n";
    if (!target.error.empty()) text += fmt::format("          failing {}\n", failure_text(target));
    return text;
}

}  // namespace hamster::cli
