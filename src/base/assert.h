// Assertions for our own bugs. On in every build: a node stops rather than serve doubt.
// Data from disk, wire or client is never asserted; it is checked and answered with an Error.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace hamster::base {

// Prints where, what and the values to stderr, then aborts. Any thread.
[[noreturn]] void report_assertion(const char* condition, const char* file, int line,
                                   const char* names, fmt::format_args values);

template <class... Values>
[[noreturn, gnu::cold, gnu::noinline]] void assertion_failed(const char* condition,
                                                             const char* file, int line,
                                                             const char* names,
                                                             const Values&... values) {
    report_assertion(condition, file, line, names, fmt::make_format_args(values...));
}

}  // namespace hamster::base

// HAMSTER_ASSERT(condition, values...): the values must be formattable by fmt.
#define HAMSTER_ASSERT(condition, ...)                                                  \
    do {                                                                                \
        if (!(condition)) [[unlikely]] {                                                \
            ::hamster::base::assertion_failed(#condition, __FILE__, __LINE__,           \
                                              #__VA_ARGS__ __VA_OPT__(, ) __VA_ARGS__); \
        }                                                                               \
    } while (false)
