// The rules of object lock: which versions cannot be deleted, and how a lock may be changed. Every
// removal of a version goes through KeyVersions::drop(), which checks these rules. A lock that this
// release does not understand counts as the strictest one. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "proto/records.pb.h"

namespace hamster::meta {

inline constexpr std::uint32_t kMaxRetentionYears = 100;
inline constexpr std::uint32_t kMaxRetentionDays = 36'500;

bool has_legal_hold(const proto::Version& version);
// Whether the version cannot be deleted at `now_ms`. `bypasses`: the caller is allowed to bypass
// GOVERNANCE mode, and has requested that.
bool is_locked(const proto::Version& version, std::uint64_t now_ms, bool bypasses);
// Whether the retention of the version may become `wanted`; null: none.
bool may_retain(const proto::Version& version, const proto::Retention* wanted, std::uint64_t now_ms,
                bool bypasses);
// Whether a client may request this retention.
bool is_valid(const proto::Retention& retention);
// No mode and no period, or a mode and one period.
bool is_valid(const proto::ObjectLock& lock);
// Years count by the calendar. In whole seconds.
std::uint64_t end_of_period(std::uint64_t now_ms, std::uint32_t years, std::uint32_t days);
// The retention of a version that is created now without one of its own.
std::optional<proto::Retention> default_retention(const proto::ObjectLock& lock,
                                                  std::uint64_t now_ms);

}  // namespace hamster::meta
