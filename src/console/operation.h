// The table of the console's own operations: what its page needs beyond S3, IAM and the admin API.
// They run on an I/O loop with the rights of the session, and each asks the authorizer itself. Only
// the page of the same release may rely on them. The rows are in operation.cc, the handlers in
// ops/.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "admin/openapi.h"
#include "iam/fault.h"
#include "limit/ticket.h"
#include "runtime/task.h"
#include "s3/wire/reply.h"

namespace hamster::console {

struct Call;

// A POST with JSON both ways. `call` outlives the task.
template <class Request, class Answer>
using Handler = runtime::Task<iam::Outcome<Answer>> (*)(Call* call, Request request);
// A GET that a browser follows as a link. Its arguments are in the query.
using Download = runtime::Task<iam::Outcome<s3::Reply>> (*)(Call* call);

enum class Callers : std::uint8_t { kAnybody, kSignedIn };

struct Operation {
    using AnyHandler = void (*)();
    using Perform = runtime::Task<iam::Outcome<s3::Reply>> (*)(const Operation* self, Call* call,
                                                               std::string body);

    std::string_view name;  // it is served at api/NAME. No slash: see cookie.h
    std::string_view method;
    Callers callers;
    std::optional<limit::Class> queue;  // under overload; none: it does not wait
    const admin::Type* request;         // both null for a download
    const admin::Type* answer;
    AnyHandler handler;
    Perform perform;
};

std::span<const Operation> operations();
// Null: there is none.
const Operation* operation_named(std::string_view name);
// Those with JSON. The path of each is its name.
std::vector<admin::Route> routes();

}  // namespace hamster::console
