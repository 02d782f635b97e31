// A stream on which no text can steer a terminal. A verb prints through it on a terminal, and when
// its answers come over the network, where they may be forged: so no verb can forget a field.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

#include "cli/text/shown_text.h"

namespace hamster::cli {

// Passes all on to `target`, as `shown` writes it. It keeps nothing back.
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

// For the control sequences of the verb itself: `stream`, without its guards.
std::ostream& unguarded(std::ostream& stream);

}  // namespace hamster::cli
