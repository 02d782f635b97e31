// Switching a user or a lasting key off or on is a *stop*: it ends all sessions and links from
// before it for good (docs/adr/0073).
#pragma once

#include <cstdint>

#include "iam/fault.h"
#include "meta/group.h"

namespace hamster::iam {

// For what people are told. False if the level is too low, or cannot be read.
bool are_stops_final(const meta::View& view);
// For `stopped_ms` in a command. 0 while the level of the cluster is too low.
Result<std::uint64_t> time_of_stop(const meta::View& view, std::uint64_t now_ms);

Outcome<> plan_key_status(const meta::View& view, const proto::Credential& key, bool is_inactive,
                          std::uint64_t now_ms, proto::Command* command);

// The time of the stop, if the command switches something on. Else 0.
std::uint64_t resumes_at(const proto::Command& command);
// Links are dated in seconds, and those of the second of a stop have ended. This waits for the next
// one, so that a link works if it is signed after the answer.
runtime::Task<void> outwait_stop(runtime::Clock* clock, std::uint64_t stopped_ms);

}  // namespace hamster::iam
