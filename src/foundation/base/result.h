// Error handling for the whole project. A function that can fail returns Result<T>, which holds a
// value or an `Error`: a code for callers, and a short message for people. The TRY macros propagate
// errors. Hamster's own code does not use exceptions for this; those of third-party libraries are
// converted where they enter.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

namespace hamster::base {

// A code exists only if some caller reacts to it.
enum class Code : std::uint8_t {
    kNotFound,        // the thing asked for does not exist
    kInvalid,         // the input is wrong; the context says what and what to do
    kAlreadyExists,   // it exists and must not
    kPrecondition,    // a condition of the caller did not hold (If-Match and the like)
    kConflict,        // the state changed under the caller; a retry may succeed
    kCorrupt,         // stored or sent bytes failed verification
    kIo,              // the device or the operating system failed; stop using the file
    kNoSpace,         // the disk is full
    kUnavailable,     // not now: overloaded, stopping, no quorum
    kUnknownOutcome,  // it may or may not have happened
    kTimeout,         // a deadline passed
    kClosed,          // the other side, or we, closed the connection
    kTooLarge,        // a named limit was exceeded
    kUnsupported,     // from a newer version, or not implemented
    kDenied,          // not allowed
    kContradiction,   // metadata rows are inconsistent, in the same way on every replica
};

std::string_view to_string(Code code);

// Says more precisely than the code what has happened. The list is in base/reason.h.
enum class Reason : std::uint8_t;

// Callers react to `code` and `reason`, never to the text.
struct [[nodiscard]] Error {
    Error() = default;
    Error(Code its_code, std::string its_context, Reason its_reason = {})
        : code(its_code), reason(its_reason), context(std::move(its_context)) {}

    Code code{};
    Reason reason{};
    std::string context;  // one short sentence, for people
    bool operator==(const Error&) const = default;
};

template <class T = void>
using Result = std::expected<T, Error>;

std::unexpected<Error> fail(Code code, std::string context);
std::unexpected<Error> fail(Code code, Reason reason, std::string context);
// Passes an error on, with where it came from in front of its context.
std::unexpected<Error> fail(Error error, std::string_view where);

}  // namespace hamster::base

namespace hamster {
using base::Code;
using base::Error;
using base::fail;
using base::Reason;
using base::Result;
}  // namespace hamster

#define HAMSTER_CONCAT_(a, b) a##b
#define HAMSTER_CONCAT(a, b) HAMSTER_CONCAT_(a, b)
#define HAMSTER_TRY_(result, expr, ret) \
    auto&& result = (expr);             \
    if (!result) [[unlikely]]           \
    ret std::unexpected(std::move(result).error())
#define HAMSTER_TRY_ASSIGN_(result, lhs, expr, ret)     \
    auto&& result = (expr);                             \
    if (!result) [[unlikely]]                           \
        ret std::unexpected(std::move(result).error()); \
    lhs = std::move(*result)

// TRY(expr) returns the error of `expr`, if it is one. TRY_ASSIGN(auto x, expr) does the same, or
// else binds the value. Coroutines use the CO_ forms, whose `expr` may be one whole co_await:
// CO_TRY(co_await file->sync()). The Result lives until the end of the enclosing block.
#define TRY(expr) HAMSTER_TRY_(HAMSTER_CONCAT(try_, __COUNTER__), expr, return)
#define CO_TRY(expr) HAMSTER_TRY_(HAMSTER_CONCAT(try_, __COUNTER__), expr, co_return)
#define TRY_ASSIGN(lhs, expr) \
    HAMSTER_TRY_ASSIGN_(HAMSTER_CONCAT(try_, __COUNTER__), lhs, expr, return)
#define CO_TRY_ASSIGN(lhs, expr) \
    HAMSTER_TRY_ASSIGN_(HAMSTER_CONCAT(try_, __COUNTER__), lhs, expr, co_return)
