// HAMSTER_ASSERT checks invariants whose violation would be a bug in Hamster itself. It is active
// in every build, because a node should rather abort than serve data that may be wrong. Never
// assert on data from a disk, the network or a client: validate it, and return an Error.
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
