// The one way from a request to the handler of an admin operation: find its row, admit the caller,
// run it, log the change, see to its record. The control socket and the admin API differ only in
// their Entrance. Control loop.
//
// An error is {"error": CODE, "message": TEXT}, with status 400, 403, 404, 405, 409, 413, 500,
// 503 or 507.
#pragma once

#include <string>
#include <string_view>

#include "admin/change_log.h"
#include "admin/control.h"
#include "admin/http_server.h"
#include "admin/operation.h"

namespace hamster::admin {

// Of one request.
class Entrance {
  public:
    virtual ~Entrance() = default;
    [[nodiscard]] virtual Caller caller() const = 0;
    // After an error, the operation does not run.
    virtual runtime::Task<Result<void>> admit(const Operation* operation) = 0;
    // For a handler that acts with the caller's own rights in S3.
    virtual Result<void> admit_to_bucket(const meta::View& view, const proto::Bucket& bucket,
                                         std::string_view permission) = 0;
    [[nodiscard]] virtual Change change(const Operation& operation,
                                        std::string_view body) const = 0;
};

HttpAnswer failure_answer(int status, Failure failure);
HttpAnswer error_answer(const Error& error);

// `node` and `entrance` outlive the task.
runtime::Task<HttpAnswer> dispatch(Backend* node, Entrance* entrance, HttpRequest request);

}  // namespace hamster::admin
