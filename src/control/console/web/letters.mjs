// Writes the C++ source for console/ops/letter_table.h, from what Node.js knows of Unicode.
// usage: node letters.mjs FILE
import { writeFileSync } from "node:fs";

const MOST_PARTS = 4;
const LAST_MARK = "\u0345"; // normalizing puts every other accent before it

const packed = (letter) => `0x${Buffer.from(letter).toString("hex")}`;
const partsOf = (letter) => [
  ...letter.normalize("NFKD").toLowerCase().toUpperCase().toLowerCase().normalize("NFKD"),
];

const spellings = [];
const accents = [];
for (let code = 0x80; code < 0x30000; code++) {
  const letter = String.fromCodePoint(code);
  if (/\p{C}/u.test(letter)) continue;
  const parts = partsOf(letter);
  if (parts.length > MOST_PARTS) continue; // a sign for a whole word
  if (parts.join("") !== letter) spellings.push(`{${packed(letter)}, {${parts.map(packed)}}}`);
  else if ((LAST_MARK + letter).normalize("NFD").endsWith(LAST_MARK)) accents.push(packed(letter));
}
if (accents.length === 0) throw new Error("This Node.js lacks ICU. Install a complete one.");

writeFileSync(
  process.argv[2],
  `// Written by src/control/console/web/letters.mjs.
#include "console/ops/letter_table.h"

namespace hamster::console {

static const PlainSpelling kSpellings[] = {${spellings.join(",\n")}};
static const Letter kAccents[] = {${accents.join(",\n")}};

std::span<const PlainSpelling> plain_spellings() { return kSpellings; }
std::span<const Letter> accents() { return kAccents; }

}  // namespace hamster::console
`,
);
