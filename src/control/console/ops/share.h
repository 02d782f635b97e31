// The console's operation `share`, which creates a presigned S3 URL for downloading one object. The
// link outlives the console session, but stops working when the key, user or role behind it ends.
// It never grants more than the caller has, and it is returned only after it has been recorded in
// the audit log.
#pragma once

#include <cstdint>
#include <string>

#include "admin/fields.h"
#include "iam/fault.h"
#include "runtime/task.h"

namespace hamster::console {

struct Call;

struct ShareRequest {
    std::string bucket;
    std::string key;
    std::string version;  // empty: whichever is the newest when the link is used
    std::uint64_t seconds = 0;
    bool download = false;  // browsers save it, and do not show it
    admin::Fields fields() {
        return {{"bucket", &bucket, admin::kRequired},
                {"key", &key, admin::kRequired},
                {"version", &version},
                {"seconds", &seconds, admin::kRequired},
                {"download", &download}};
    }
};
struct SharedLink {
    std::string url;
    std::uint64_t ends_ms = 0;
    bool is_shortened = false;  // the key of the session ends before the time that was asked for
    bool is_download = false;   // also unasked, where S3 has the origin of the console
    admin::Fields fields() {
        return {{"url", &url, admin::kSecret},
                {"ends_ms", &ends_ms},
                {"is_shortened", &is_shortened},
                {"is_download", &is_download}};
    }
};
runtime::Task<iam::Outcome<SharedLink>> share(Call* call, ShareRequest request);

}  // namespace hamster::console
