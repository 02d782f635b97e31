// The table of S3 operations. One row holds all that the server knows about an operation: name,
// route, permissions, condition keys, class of work and handler. Each request is exactly one row,
// or is refused. The table is constant, so any thread may read it.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "s3/auth/fact_sources.h"
#include "s3/auth/permission.h"
#include "s3/front/context.h"
#include "s3/front/route.h"

namespace hamster::s3 {

// The class of work. Whether a read or write is small or large depends on the request.
enum class Work : std::uint8_t {
    // Reads one object, its tags or its ACL. A caller who may not list the bucket gets AccessDenied
    // for a missing key, not NoSuchKey.
    kRead,
    kWrite,    // stores, changes or deletes objects or parts
    kListing,  // pages through buckets, keys, versions, uploads or parts
    kControl,  // buckets, their settings, and the locks of objects
};

// What code that is shared by several operations must know about each. Combine them with |.
enum class Traits : std::uint8_t {
    kNoTraits = 0,
    kTakesBody = 1U << 0,        // without it, a PUT or POST with a body is refused
    kUploadsData = 1U << 1,      // the whole body is object data, and may be aws-chunked
    kDescribesObject = 1U << 2,  // its headers set the metadata, ACL and locks of a new object
    kContinuesUpload = 1U << 3,  // authorized with the headers of CreateMultipartUpload
    kCommitsObject = 1U << 4,    // the object exists when it has succeeded
};

constexpr Traits operator|(Traits a, Traits b) {
    return static_cast<Traits>(std::to_underlying(a) | std::to_underlying(b));
}

struct Operation {
    std::string_view name;  // AWS's; it appears in metrics, the access log and ?x-id=
    Route route;
    Permissions permissions;
    ConditionKeys keys;
    Work work;
    Handler handler;
    Traits traits = Traits::kNoTraits;

    // Whether the operation has at least one of the traits, or groups of condition keys, in `any`.
    [[nodiscard]] constexpr bool has(Traits any) const {
        return (std::to_underlying(traits) & std::to_underlying(any)) != 0;
    }
    [[nodiscard]] constexpr bool has(ConditionKeys any) const {
        return (std::to_underlying(keys) & std::to_underlying(any)) != 0;
    }
    // Rows are compared by address: pass them by reference or pointer.
    bool operator==(const Operation& other) const { return this == &other; }
};

std::span<const Operation> all_operations();

// Calls the handler in the row of the request. A change of a bucket is logged (change_log.h).
runtime::Task<S3Result<Reply>> run_operation(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

// The few rows that other code names. A new operation needs no entry here.
extern const Operation& kCompleteMultipartUpload;
extern const Operation& kCreateMultipartUpload;
extern const Operation& kDeleteObject;
extern const Operation& kDeleteObjects;
extern const Operation& kGetObject;
extern const Operation& kGetObjectLegalHold;
extern const Operation& kGetObjectRetention;
extern const Operation& kGetObjectTagging;
extern const Operation& kListObjects;
extern const Operation& kPostObject;

}  // namespace hamster::s3
