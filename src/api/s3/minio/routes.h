// Routes the paths below /minio/ that health checks and tools made for MinIO request. In path style
// they look like objects of a bucket named `minio`. So they are served only while no such bucket
// exists, or to a client of MinIO's admin API.
#pragma once

#include <optional>

#include "runtime/task.h"
#include "s3/front/frontend.h"
#include "s3/front/request.h"
#include "s3/wire/reply.h"

namespace hamster::s3 {

// Whether the path is below /minio/. This test is the only cost for all other requests.
inline bool may_be_for_minio(const RequestHead& head) {
    return head.raw_path.starts_with("/minio/");
}

// Returns the endpoint of MinIO's admin API; null if that is off, or the request is not for it.
// Both arguments must outlive the task.
runtime::Task<Endpoint*> endpoint_for_minio(const Frontend* frontend, const RequestHead* head);

// Serves the other paths, without revealing anything that is stored. Returns nullopt if it is an S3
// request after all. Both arguments must outlive the task.
runtime::Task<std::optional<Reply>> answer_for_minio(const Frontend* frontend,
                                                     const RequestHead* head);

}  // namespace hamster::s3
