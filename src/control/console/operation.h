// The table of the console's own operations: those that the web page needs beyond S3, IAM and the
// admin API. Each is served at api/NAME. They run on an I/O loop with the permissions of the
// session, and each handler does its own authorization. They are no stable API: only the page of
// the same release may rely on them. The table is in operation.cc, and the handlers are in ops/.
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
    // its admission queue under overload; nullopt: it never waits
    std::optional<limit::Class> queue;
    const admin::Type* request;  // both null for a download
    const admin::Type* answer;
    AnyHandler handler;
    Perform perform;
};

std::span<const Operation> operations();
// Returns null if there is no such operation.
const Operation* operation_named(std::string_view name);
// Returns the operations that exchange JSON. The path of each is its name.
std::vector<admin::Route> routes();

}  // namespace hamster::console
