// Makes temporary keys: what they end with, and how many there may be.
// See docs/reference/iam-api.md#sts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "iam/call.h"

namespace hamster::iam {

// Temporary keys that have not ended. With keys of an hour, one caller can get 55 each second for
// ever. Requests that run at the same moment can pass a limit by their number.
inline constexpr std::uint64_t kMaxSessionsOfCaller = 200'000;
// About 1 GB of metadata. One caller can take only a tenth of it.
inline constexpr std::uint64_t kMaxSessions = 10 * kMaxSessionsOfCaller;

// Throttling: there is no room for one more temporary key of this caller.
Outcome<> check_room(const meta::View& view, std::string_view caller, std::uint64_t now_ms);

// Plans the key and writes its Credentials. `who` asks for it, and the key ends with theirs. After
// a web token, `session` names the provider and the caller. Throttling: there are too many.
Outcome<> issue(Call& call, const s3::Rights& who, proto::KeySession session,
                std::uint64_t seconds);

// The pair that issue() has planned.
Outcome<KeyPair> issued_pair(const Call& call);

// For proto::KeySession: each subject of a provider has a limit of its own.
std::string caller_of_token(const Entity& provider, std::string_view subject);

}  // namespace hamster::iam
