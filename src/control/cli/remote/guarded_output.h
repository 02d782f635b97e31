// An output stream that escapes control characters, so that untrusted text such as an object key
// cannot inject terminal escape sequences. A subcommand's whole output goes through it on a
// terminal, and also when responses come over the network, where they may be forged. So no
// subcommand can forget to escape a field.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

#include "cli/text/shown_text.h"

namespace hamster::cli {

// Writes everything to `target`, escaped by `shown`. It does not buffer.
class GuardedOutput final : private std::streambuf, public std::ostream {
  public:
    using Shown = std::string (*)(std::string_view);
    explicit GuardedOutput(std::ostream* target, Shown shown = without_controls)
        : std::ostream(this), target_(target), shown_(shown) {}
    [[nodiscard]] std::ostream& target() const { return *target_; }

  private:
    std::streamsize xsputn(const char* text, std::streamsize size) override;
    std::streambuf::int_type overflow(std::streambuf::int_type letter) override;
    int sync() override;

    std::ostream* target_;
    Shown shown_;
};

// Returns the stream beneath all guards, for the subcommand's own escape sequences.
std::ostream& unguarded(std::ostream& stream);

}  // namespace hamster::cli
