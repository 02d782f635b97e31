// A structured log line with named fields, for the access log and the log of administrative
// changes. In JSON, each is a field beside `message`; in the text format they follow the message as
// name=value. Values are escaped, so that no content can break out of its field or its line.
// Implemented in log.cc. Usable on any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/log.h"

namespace hamster::base {

class LogRecord {
  public:
    // The longest bucket policy fits. A longer value is cut, and its field is called NAME_cut.
    static constexpr std::size_t kMaxValueBytes = 20 * 1024;
    // kInMessage: the message already contains the value, so only JSON gets the field.
    enum class Shown : std::uint8_t { kAsField, kInMessage };

    // `module_name` must outlive the record.
    LogRecord(std::string_view module_name, std::string message);
    // The start of a line in the log of changes. `result` is "ok", or the code of an error.
    static LogRecord of_change(std::string_view operation, std::string_view result);

    // `name` must never come from a user. An empty value is omitted.
    LogRecord& text(std::string_view name, std::string_view value, Shown shown = Shown::kAsField);
    LogRecord& number(std::string_view name, std::uint64_t value, Shown shown = Shown::kAsField);
    // Adds a boolean field, but only if `is_set` is true.
    LogRecord& flag(std::string_view name, bool is_set);
    // `serialized` is JSON without white space. An empty object is left out.
    LogRecord& object(std::string_view name, std::string_view serialized);

    // Returns the formatted line, with its final newline.
    [[nodiscard]] std::string line(LogFormat format, std::uint64_t unix_ms) const;
    // Writes the line as info, at every log level except kOff: these lines do not depend on
    // -log-level.
    void write() const;

  private:
    void add(std::string_view name, std::string_view json, std::string_view human, Shown shown);

    std::string_view module_name_;
    std::string message_;
    std::string human_fields_;
    std::string json_fields_;
};

}  // namespace hamster::base
