// What MinIO's clients can send beyond AWS's API. Each header, form field and query parameter is
// done, changes nothing here, or is refused by name (docs/reference/minio-clients.md). Pure.
#pragma once

#include <string_view>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

inline constexpr std::string_view kMinioPrefix = "x-minio-";
inline constexpr std::string_view kForceDelete = "x-minio-force-delete";

// NotImplemented, with what to do instead. `header`: of `head`, or a field of its form.
S3Result<> check_minio_header(const Header& header, const RequestHead& head,
                              const Operation& operation);
S3Result<> check_minio_params(const RequestHead& head);

bool is_forced_delete(const RequestHead& head);

}  // namespace hamster::s3
