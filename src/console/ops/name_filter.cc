#include "console/ops/name_filter.h"

#include <array>

#include "base/letters.h"

namespace hamster::console {

namespace {

// Every `step`th character from `first` to `last` is a capital. Its small letter is `distance` on.
struct Capitals {
    unsigned first;
    unsigned last;
    unsigned step;
    int distance;
};
// Each of them, and its small letter, has two bytes in UTF-8. Greek's final sigma counts as sigma.
constexpr auto kCapitals = std::to_array<Capitals>({
    {0xC0, 0xD6, 1, 32},   {0xD8, 0xDE, 1, 32},   {0x100, 0x12E, 2, 1},    {0x132, 0x136, 2, 1},
    {0x139, 0x147, 2, 1},  {0x14A, 0x176, 2, 1},  {0x178, 0x178, 1, -121}, {0x179, 0x17D, 2, 1},
    {0x218, 0x21A, 2, 1},  {0x386, 0x386, 1, 38}, {0x388, 0x38A, 1, 37},   {0x38C, 0x38C, 1, 64},
    {0x38E, 0x38F, 1, 63}, {0x391, 0x3AB, 1, 32}, {0x3C2, 0x3C2, 1, 1},    {0x400, 0x40F, 1, 80},
    {0x410, 0x42F, 1, 32}, {0x460, 0x480, 2, 1},  {0x48A, 0x4BE, 2, 1},    {0x4D0, 0x52E, 2, 1},
    {0x531, 0x556, 1, 48},
});

unsigned small_letter(unsigned code) {
    for (const Capitals& some : kCapitals) {
        if (code >= some.first && code <= some.last && (code - some.first) % some.step == 0)
            return code + static_cast<unsigned>(some.distance);
    }
    return code;
}

std::string in_lower_case(std::string_view text) {
    std::string out = base::lower_case(text);
    for (std::size_t i = 0; i < out.size(); ++i) {
        const unsigned byte = static_cast<unsigned char>(out[i]);
        if ((byte & 0xE0U) != 0xC0U || i + 1 == out.size()) continue;
        const unsigned second = static_cast<unsigned char>(out[i + 1]);
        const unsigned code = small_letter((byte & 0x1FU) << 6U | (second & 0x3FU));
        out[i] = static_cast<char>(0xC0U | code >> 6U);
        out[++i] = static_cast<char>(0x80U | (code & 0x3FU));
    }
    return out;
}

}  // namespace

NameFilter::NameFilter(std::string_view typed) : wanted_(in_lower_case(typed)) {}

bool NameFilter::passes(std::string_view name) const {
    return wanted_.empty() || in_lower_case(name).contains(wanted_);
}

}  // namespace hamster::console
