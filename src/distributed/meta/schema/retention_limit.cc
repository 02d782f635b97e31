#include "meta/schema/retention_limit.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/encoding.h"
#include "meta/schema/object_lock.h"

namespace hamster::meta {

namespace {

std::uint64_t end_of_limit(const proto::RetentionLimit& limit, std::uint64_t now_ms) {
    return end_of_period(now_ms, limit.years(), limit.days());
}

std::string what_is_allowed(const proto::RetentionLimit& limit) {
    const std::uint32_t count = limit.days() + limit.years();
    return fmt::format("The longest retention that this cluster allows is {} {}{}", count,
                       limit.days() > 0 ? "day" : "year", count == 1 ? "" : "s");
}

}  // namespace

bool is_valid(const proto::RetentionLimit& limit) {
    return (limit.days() == 0) != (limit.years() == 0) && limit.days() <= kMaxRetentionDays &&
           limit.years() <= kMaxRetentionYears;
}

std::optional<proto::RetentionLimit> parse_retention_limit(std::string_view text) {
    if (text.empty()) return std::nullopt;
    const auto count = base::parse_u64(text.substr(0, text.size() - 1));
    if (!count || *count > kMaxRetentionDays) return std::nullopt;
    proto::RetentionLimit limit;
    if (text.back() == 'd') limit.set_days(static_cast<std::uint32_t>(*count));
    if (text.back() == 'y') limit.set_years(static_cast<std::uint32_t>(*count));
    return is_valid(limit) ? std::optional(limit) : std::nullopt;
}

std::string text_of(const proto::RetentionLimit& limit) {
    return fmt::format("{}{}", limit.days() + limit.years(), limit.days() > 0 ? 'd' : 'y');
}

std::optional<std::string> why_too_long(const proto::ClusterSettings& settings,
                                        const proto::Retention& wanted, std::uint64_t now_ms) {
    if (!settings.has_max_retention()) return std::nullopt;
    const std::uint64_t end_ms = end_of_limit(settings.max_retention(), now_ms);
    if (wanted.until_ms() <= end_ms + kRetentionLeewayMs) return std::nullopt;
    return fmt::format("{} (max-retention). Ask for a date that is not later than {}.",
                       what_is_allowed(settings.max_retention()), base::iso8601(end_ms));
}

std::optional<std::string> why_too_long(const proto::ClusterSettings& settings,
                                        const proto::ObjectLock& lock, std::uint64_t now_ms) {
    if (!settings.has_max_retention()) return std::nullopt;
    const auto given = default_retention(lock, now_ms);
    if (!given || given->until_ms() <= end_of_limit(settings.max_retention(), now_ms)) {
        return std::nullopt;
    }
    return what_is_allowed(settings.max_retention()) +
           " (max-retention). Ask for a default retention that is not longer.";
}

bool adds_nothing(const proto::Version& version, const proto::Retention& wanted) {
    const proto::Retention& present = version.retention();
    const bool hardens = present.mode() == proto::RETENTION_GOVERNANCE &&
                         wanted.mode() != proto::RETENTION_GOVERNANCE;
    return wanted.until_ms() <= present.until_ms() && !hardens;
}

void cut_to_limit(const proto::ClusterSettings& settings, std::uint64_t now_ms,
                  proto::Retention* retention) {
    if (!settings.has_max_retention()) return;
    const std::uint64_t end_ms = end_of_limit(settings.max_retention(), now_ms);
    retention->set_until_ms(std::min(retention->until_ms(), end_ms));
}

}  // namespace hamster::meta
