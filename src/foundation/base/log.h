// The process's diagnostic log. It writes one line per event to stderr: readable text by default,
// or JSON with HAMSTER_LOG_FORMAT=json. Use the macros LOG_DEBUG to LOG_ERROR, with the name of the
// module and an fmt format string. Secrets must never be logged. Thread-safe.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace hamster::base {

enum class LogLevel { kDebug, kInfo, kWarn, kError, kOff };
enum class LogFormat { kHuman, kJson };

// Call it once, before threads start. The defaults are kInfo and kHuman.
void configure_log(LogLevel level, LogFormat format);
// Redirects every line (the simulator's trace, tests). nullptr restores stderr.
using LogSink = void (*)(LogLevel level, std::string_view module_name, std::string_view message);
void set_log_sink(LogSink sink);
bool log_enabled(LogLevel level);
// `module_name` is the name of the module that logs, such as "s3" or "shards".
void log_line(LogLevel level, std::string_view module_name, std::string_view message);
// The line, with its final newline, as it is written. Control characters are escaped in both
// formats, so a message cannot forge a second line; JSON also replaces invalid UTF-8.
std::string format_log_line(LogFormat format, std::uint64_t unix_ms, LogLevel level,
                            std::string_view module_name, std::string_view message);

void log_formatted(LogLevel level, std::string_view module_name, fmt::string_view format,
                   fmt::format_args args);
template <class... Args>
void log(LogLevel level, std::string_view module_name, fmt::format_string<Args...> format,
         Args&&... args) {
    log_formatted(level, module_name, format, fmt::make_format_args(args...));
}

}  // namespace hamster::base

#define HAMSTER_LOG_(level, module_name, ...) \
    ::hamster::base::log(::hamster::base::LogLevel::level, module_name, __VA_ARGS__)
#define LOG_DEBUG(module_name, ...) HAMSTER_LOG_(kDebug, module_name, __VA_ARGS__)
#define LOG_INFO(module_name, ...) HAMSTER_LOG_(kInfo, module_name, __VA_ARGS__)
#define LOG_WARN(module_name, ...) HAMSTER_LOG_(kWarn, module_name, __VA_ARGS__)
#define LOG_ERROR(module_name, ...) HAMSTER_LOG_(kError, module_name, __VA_ARGS__)
