#include "cli/remote/guarded_output.h"

namespace hamster::cli {

std::streamsize GuardedOutput::xsputn(const char* text, std::streamsize size) {
    *target_ << shown_({text, static_cast<std::size_t>(size)});
    return target_->good() ? size : 0;
}

std::streambuf::int_type GuardedOutput::overflow(std::streambuf::int_type letter) {
    using Traits = std::streambuf::traits_type;
    if (letter == Traits::eof()) return Traits::not_eof(letter);
    const char one = Traits::to_char_type(letter);
    return xsputn(&one, 1) == 1 ? letter : Traits::eof();
}

int GuardedOutput::sync() { return target_->flush().good() ? 0 : -1; }

std::ostream& unguarded(std::ostream& stream) {
    const auto* const guarded = dynamic_cast<const GuardedOutput*>(&stream);
    return guarded == nullptr ? stream : unguarded(guarded->target());
}

}  // namespace hamster::cli
