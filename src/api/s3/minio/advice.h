// The error messages for requests to those of MinIO's own APIs (admin, KMS, metrics) that Hamster
// does not implement. Each says what to use instead. The texts are fixed and contain nothing from
// the request or the cluster, so anybody may read them. No I/O.
#pragma once

#include <string>
#include <string_view>

namespace hamster::s3 {

// `path` is what follows /minio/, such as admin/v3/add-user. Returns an empty string if it belongs
// to none of these APIs.
std::string advice_for_minio_path(std::string_view path);

}  // namespace hamster::s3
