// Checks the headers, form fields and query parameters that MinIO's clients can send beyond AWS's
// API. Each is either implemented, or known to have no effect here, or rejected with an error that
// names it (docs/reference/minio-clients.md). No I/O.
#pragma once

#include <string_view>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

inline constexpr std::string_view kMinioPrefix = "x-minio-";
inline constexpr std::string_view kForceDelete = "x-minio-force-delete";

// Fails with NotImplemented and a hint what to do instead. `header` is one of `head`, or a field of
// its form.
S3Result<> check_minio_header(const Header& header, const RequestHead& head,
                              const Operation& operation);
S3Result<> check_minio_params(const RequestHead& head);

bool is_forced_delete(const RequestHead& head);

}  // namespace hamster::s3
