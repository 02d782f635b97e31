// Unicode tables with which name_filter.h compares names regardless of case and normalization form:
// the decomposition of each non-ASCII letter, and the combining marks. The build generates their
// definitions with console/web/letters.mjs.
#pragma once

#include <array>
#include <span>

namespace hamster::console {

// The bytes of one character in UTF-8, read as a big-endian number.
using Letter = char32_t;

// A letter and its case-folded NFKD decomposition.
struct PlainSpelling {
    Letter letter;
    std::array<Letter, 4> parts;  // filled up with zeros
};

// Returns the spellings of the letters that differ from their decomposition, in ascending order.
std::span<const PlainSpelling> plain_spellings();
// The marks that may follow a letter in any order, ascending.
std::span<const Letter> accents();

}  // namespace hamster::console
