// The table of admin operations. Each row says what an operation is called, where it is served,
// who may ask for it, what it takes and answers, and which function does the work. Nothing else
// knows a route: the control socket and the admin API dispatch by the table, and the command line
// looks its requests up in it. The rows are in operation.cc, the messages and handlers in
// admin/ops/.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "admin/call.h"
#include "admin/fields.h"
#include "base/result.h"
#include "runtime/task.h"

namespace hamster::s3 {
struct Identity;
}

namespace hamster::admin {

// Who signed, or is signed in. Null: the control socket. It outlives the operation.
using Caller = const s3::Identity*;

// Runs on the control loop. `Parts`: a kind of Call.
template <class Parts, class Request, class Answer>
using Handler = runtime::Task<Result<Answer>> (*)(Parts* node, Request request);

enum class Scope : std::uint8_t {
    kNode,     // about the node that is asked
    kCluster,  // any member can be asked
};

// The traits of an operation; combine them with |.
inline constexpr unsigned kReads = 0;
// Each call gets a line in the log of changes, and each good one a record in the feed. Its handler
// proposes through Call::changes().
inline constexpr unsigned kChanges = 1U << 0U;
// No permission opens it to anybody but the control socket: it can lose data or shorten a lock, it
// writes the bytes of a version, or it works through a file in the data directory.
inline constexpr unsigned kSocketOnly = 1U << 1U;
inline constexpr unsigned kAfterStart = 1U << 2U;  // 503 while the node is starting
// The answer can be long. It becomes JSON on the pool, because the control loop commits all writes.
inline constexpr unsigned kLongAnswer = 1U << 3U;
// With "do": "look" it only says how far a change has come, and is not logged.
inline constexpr unsigned kCanLook = 1U << 4U;
// It carries one of many pieces of a file. It is logged only if it fails, or answers "done".
inline constexpr unsigned kPiece = 1U << 5U;

// A request with raw bytes. They follow its JSON, after a line feed.
template <class Request>
concept HasPayload = requires(Request request) {
    request.payload;
    Request::kMaxBodyBytes;
};

// A request whose handler must know who asks, for example to let nobody give a right that they
// lack. The member is set after the JSON is read, and is none of its fields.
template <class Request>
concept HasCaller = requires(Request request) { request.caller; };

// The error for anybody but the control socket. `what`: the subject of a sentence.
Error needs_socket(std::string_view what);

struct Operation {
    using AnyHandler = void (*)();
    using Perform = runtime::Task<Result<std::string>> (*)(const Operation* self, Backend* node,
                                                           Entrance* entrance,
                                                           meta::OnBehalf* asked, std::string body);

    std::string_view name;
    std::string_view summary;  // one line for people, in the OpenAPI document
    std::string_view method;
    std::string_view path;
    std::string_view permission;  // an action, as policies write it
    Scope scope;
    unsigned traits;
    const Type* request;
    const Type* answer;
    std::size_t max_body_bytes;
    AnyHandler handler;  // a Handler<Parts, Request, Answer>; no two rows have the same
    Perform perform;     // reads the request from `body`, runs the handler, writes the answer
    // How a listing shows what this operation changes. A script may send that back: its fields that
    // the request lacks only report, and are passed over.
    const Type* listed = nullptr;

    [[nodiscard]] bool has(unsigned trait) const { return (traits & trait) != 0; }
};

std::span<const Operation> operations();
// Null: there is none.
const Operation* operation_at(std::string_view path);
// `handler` must be in the table.
const Operation& operation_with(Operation::AnyHandler handler);

template <class Parts, class Request, class Answer>
const Operation& operation_of(Handler<Parts, Request, Answer> handler) {
    return operation_with(reinterpret_cast<Operation::AnyHandler>(handler));
}

}  // namespace hamster::admin
