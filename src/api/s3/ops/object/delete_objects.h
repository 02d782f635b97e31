// The S3 handler of DeleteObjects (POST /bucket?delete), which deletes up to 1000 keys. The batch
// is not atomic: each key is authorized and committed separately, and has its own result.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proto/commands.pb.h"
#include "s3/front/context.h"
#include "s3/wire/error.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_objects(Context* context, const VerifiedRequest* request,
                                              RequestBody* body);

inline constexpr std::size_t kMaxDeletedKeys = 1000;
inline constexpr std::size_t kMaxDeleteBodyBytes = 4ULL << 20;  // 1000 keys of 1 KiB, escaped
inline constexpr std::size_t kDeletesAtOnce = 64;               // commands in flight per request

inline constexpr std::array kDeleteXml = {
    XmlRule{"Delete", "Object* Quiet"},
    XmlRule{"Object", "Key VersionId ETag LastModifiedTime Size"},
};

struct ObjectToDelete {
    std::string key;
    std::optional<std::string> version;  // as the client wrote it
    proto::Precondition precondition;
};
struct DeleteList {
    bool quiet = false;
    std::vector<ObjectToDelete> objects;
};
// Parses <Delete>. Fails with MalformedXML unless it has 1 to 1000 well-formed objects. Pure.
S3Result<DeleteList> parse_delete_list(std::string_view body);

struct DeleteOutcome {
    std::optional<S3Error> error;
    proto::Answer answer;
};
// Renders <DeleteResult>. `outcomes` has one entry for each object of `list`, in order. Pure.
std::string render_delete_result(const DeleteList& list,
                                 const std::vector<DeleteOutcome>& outcomes);

// Fails with InvalidRequest unless the body's integrity is protected: by Content-MD5, a checksum,
// or a signed payload hash.
S3Result<> check_body_has_digest(const RequestHead& head, const RequestBody& body);

}  // namespace hamster::s3::ops
