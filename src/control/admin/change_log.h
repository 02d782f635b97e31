// Describes an admin operation that changes something: who requested it, with which arguments, and
// with what result. dispatch() uses it for the line in the node's log and for the record in the
// change feed, which is the cluster's audit log. Both show only fields that the operation's
// messages declare (fields.h), and never one that is marked `kSecret`.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "admin/operation.h"
#include "base/log_record.h"
#include "base/result.h"
#include "runtime/world.h"
#include "s3/front/change_log.h"

namespace hamster::admin {

// Returns the name of the error's code, as responses and the log show it.
std::string_view code_of(const Error& error);
// Adds the Unix user and the process id of a control socket client to a log line.
void add_caller(base::LogRecord* record, const runtime::LocalProcess& caller);

// The audit information of one request. Create it before the operation runs, while the calling
// process still exists.
class AuditedChange {
  public:
    // For the control socket. `body` is the request body. Without `caller`, the line names nobody.
    AuditedChange(const Operation& operation, std::string_view body,
                  std::optional<runtime::LocalProcess> caller);
    // For the admin API. `changer` is the sender of the request. `context` limits how many refusals
    // are logged. Both pointers must outlive this object.
    AuditedChange(const Operation& operation, std::string_view body,
                  const s3::RequestSender* changer, s3::Context* context);

    // Returns the caller information for the operation's commands. `answer` is the JSON response,
    // or empty if there is none yet.
    [[nodiscard]] proto::Caller caller(std::string_view answer = {}) const;
    // True if the call only polls the progress of a change, or uploads one piece of a file.
    [[nodiscard]] bool is_no_change_by_itself() const;

    // Returns the log line. `answer` is the JSON response. Returns nullopt for a poll, for an
    // intermediate piece of a file, and for a refusal beyond the logging limit.
    [[nodiscard]] std::optional<base::LogRecord> record(const Result<std::string>& answer) const;

  private:
    // Starts the log line with the operation and its caller.
    [[nodiscard]] std::optional<base::LogRecord> begin(std::string_view error_code) const;

    const Operation* operation_;
    boost::json::value request_;
    std::optional<runtime::LocalProcess> caller_;
    const s3::RequestSender* changer_ = nullptr;
    s3::Context* context_ = nullptr;
};

}  // namespace hamster::admin
