// Lost versions: what `hamster put-back` and `accept-loss` ask for, and the record of it.
//
//   POST /v1/losses/accept    VERSION -> {"accepted": TIME}
//   POST /v1/losses/put-back  VERSION, "size" of the file, maybe "sse_c_key" in base64 -> STEP
//   POST /v1/losses/piece     {"session", "offset"}, a line feed, the bytes -> STEP
//   POST /v1/losses           {"bucket": NAME or absent, "after": PLACE}
//     -> {"losses": [{"bucket", "key", "version_id", "action", "time", "parts", "bytes"}, ...],
//         "next": PLACE or null}
//
// VERSION is {"bucket", "key", "version_id"}. STEP is {"session", "done", "checked", "offset",
// "length", "parts", "bytes"}: the piece of the file that is to be sent next, which may be empty,
// and what is back so far.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "admin/backend.h"
#include "base/result.h"
#include "reconcile/losses/file_feed.h"
#include "runtime/task.h"

namespace hamster::admin {

inline constexpr std::string_view kPiecePath = "/v1/losses/piece";
inline constexpr std::size_t kMaxPieceBodyBytes = reconcile::FileFeed::kPieceBytes + 1024;

// `backend` outlives the task. kInvalid: the body makes no sense.
runtime::Task<Result<std::string>> perform_on_losses(Backend* backend, std::string path,
                                                     std::string body);

}  // namespace hamster::admin
