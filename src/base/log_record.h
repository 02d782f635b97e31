// A line of the log that has named fields: a request, or an administrative change. In JSON each is
// a field beside `message`; for people they follow the message as name=value. No value can end its
// field or its line, whatever is in it. Implemented in log.cc. Any thread.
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
    // kInMessage: the message says it already, so only JSON gets the field.
    enum class Shown : std::uint8_t { kAsField, kInMessage };

    // `room` must outlive the record.
    LogRecord(std::string_view room, std::string message);
    // The start of a line in the log of changes. `result` is "ok", or the code of an error.
    static LogRecord of_change(std::string_view operation, std::string_view result);

    // Names are ours, never a user's. An empty text is left out.
    LogRecord& text(std::string_view name, std::string_view value, Shown shown = Shown::kAsField);
    LogRecord& number(std::string_view name, std::uint64_t value, Shown shown = Shown::kAsField);
    // Left out unless it is set.
    LogRecord& flag(std::string_view name, bool is_set);
    // `serialized` is JSON without white space. An empty object is left out.
    LogRecord& object(std::string_view name, std::string_view serialized);

    // With its final newline.
    [[nodiscard]] std::string line(LogFormat format, std::uint64_t unix_ms) const;
    // As info, but at every level except kOff: these lines do not depend on -log-level.
    void write() const;

  private:
    void add(std::string_view name, std::string_view json, std::string_view human, Shown shown);

    std::string_view room_;
    std::string message_;
    std::string human_fields_;
    std::string json_fields_;
};

}  // namespace hamster::base
