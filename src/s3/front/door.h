// A door puts another protocol in front of the S3 server: the console's, or MinIO's admin API. The
// server keeps the connections, the limits and the logs. The door decides what each request is, and
// may have it run as an operation of S3 or IAM, which only the authenticator can prepare.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "limit/ticket.h"
#include "s3/auth/authenticator.h"

namespace hamster::s3 {

class TraceEntry;

// One request at a door. At most one of perform(), ask() and enter() may be called.
class Visit {
  public:
    virtual ~Visit() = default;
    // It outlives the connection.
    [[nodiscard]] virtual Authenticator& authenticator() const = 0;
    [[nodiscard]] virtual const std::string& request_id() const = 0;
    // Null while nobody watches.
    [[nodiscard]] virtual TraceEntry* traced() const { return nullptr; }
    // All of the body. EntityTooLarge.
    virtual runtime::Task<S3Result<std::string>> read_body(std::size_t limit) = 0;

    // Runs an operation of S3 with the body of the request. An error is a reply, too.
    virtual runtime::Task<Reply> perform(S3Result<Authenticated> verified) = 0;
    // The same for IAM.
    virtual runtime::Task<Reply> ask(S3Result<VerifiedQuery> verified) = 0;

    // What the door does by itself.
    struct Work {
        std::string name;                        // for the access log
        std::optional<limit::Class> queue = {};  // none: it does not wait under overload
    };
    // Before such work. The pointers outlive the task. SlowDown.
    virtual runtime::Task<S3Result<>> enter(const Identity* who, const RequestHead* head,
                                            Work work) = 0;
};

// One per I/O loop.
class Door {
  public:
    virtual ~Door() = default;
    virtual runtime::Task<Reply> answer(RequestHead head, Visit* visit) = 0;
};

}  // namespace hamster::s3
