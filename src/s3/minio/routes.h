// The paths below /minio/ that health checks and tools made for MinIO ask for. They are answered
// only while there is no bucket `minio`, or to a client of its admin API.
#pragma once

#include <optional>

#include "runtime/task.h"
#include "s3/front/frontend.h"
#include "s3/front/request.h"
#include "s3/wire/reply.h"

namespace hamster::s3 {

// All that other requests pay.
inline bool may_be_for_minio(const RequestHead& head) {
    return head.raw_path.starts_with("/minio/");
}

// Of the admin API. Null: that is off, or the request is not for it. Both outlive the task.
runtime::Task<Door*> door_for_minio(const Frontend* frontend, const RequestHead* head);

// For the rest. Its answers tell nothing about what is stored.
// nullopt: it is a request to S3 after all. Both outlive the task.
runtime::Task<std::optional<Reply>> answer_for_minio(const Frontend* frontend,
                                                     const RequestHead* head);

}  // namespace hamster::s3
