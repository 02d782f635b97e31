// What the log of changes and the feed say of an admin operation: who asked, with what, and what
// came of it. They show only fields that the operation's messages declare, and none that is
// kSecret.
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

// What answers and the log call it.
std::string_view code_of(const Error& error);
// Adds the user and the process to the line of a change.
void add_caller(base::LogRecord* record, const runtime::LocalProcess& caller);

// Made before the operation runs, while its caller is still there.
class Change {
  public:
    // `body` is that of the request. Without `caller`, the line names nobody.
    Change(const Operation& operation, std::string_view body,
           std::optional<runtime::LocalProcess> caller);
    // Through the admin API. Lines of refusals are bounded by `context`. Both outlive it.
    Change(const Operation& operation, std::string_view body, const s3::Changer* changer,
           s3::Context* context);

    // For the commands of the operation. `answer`: JSON, or empty while there is none.
    [[nodiscard]] proto::Caller caller(std::string_view answer = {}) const;
    // The call only watches a change, or is a step of one.
    [[nodiscard]] bool is_no_change_by_itself() const;

    // `answer` is JSON. Nullopt: the call only watched a change, or was a step in the middle of
    // one, or one refusal too many.
    [[nodiscard]] std::optional<base::LogRecord> record(const Result<std::string>& answer) const;

  private:
    // What was asked, and by whom.
    [[nodiscard]] std::optional<base::LogRecord> begin(std::string_view error_code) const;

    const Operation* operation_;
    boost::json::value request_;
    std::optional<runtime::LocalProcess> caller_;
    const s3::Changer* changer_ = nullptr;
    s3::Context* context_ = nullptr;
};

}  // namespace hamster::admin
