// A sentence for people as a list of typed pieces, used for the audit log and the reports of
// restores. The server chooses the words, but keeps user-supplied text and times in pieces of their
// own. So the command line and the web console can each escape that text in their own way, and show
// times in their own time zone. No I/O.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/fields.h"

namespace hamster::admin {

struct Phrase {
    // How to display `text`:
    // - "words": Hamster's own text.
    // - "name": user-supplied text. A client must treat an unknown kind like this one.
    // - "quoted": the same, shown in quotes.
    // - "object": the same, as BUCKET/KEY.
    // - "time": ISO 8601.
    // - "keys": a number of object keys, which the console calls files.
    std::string kind{};
    std::string text{};
    std::optional<bool> is_detail{};
    Fields fields() {
        return {Field("kind", &kind,
                      "How to show this piece of a sentence. `words` are Hamster's own, `time` is "
                      "ISO 8601, `keys` a number of keys. Anything else is text of users.")
                    .values("words|name|quoted|object|time|keys"),
                {"text", &text, "The piece itself."},
                {"is_detail", &is_detail, "The sentence is true without this piece."}};
    }
};
using Sentence = std::vector<Phrase>;

namespace wording {

using Text = std::optional<std::string>;

// Builds a sentence from the template `words`, which must never be user-supplied. Each {} takes the
// next of `parts`; parts may be left over.
Sentence say(std::string_view words, std::initializer_list<Sentence> parts = {});
Sentence as_detail(Sentence sentence);

inline Sentence as_name(const Text& text) { return {Phrase{"name", text.value_or("")}}; }
inline Sentence in_quotes(const Text& text) { return {Phrase{"quoted", text.value_or("")}}; }
inline Sentence as_time(const Text& text) { return {Phrase{"time", text.value_or("")}}; }
inline Sentence as_keys(std::uint64_t count) { return {Phrase{"keys", std::to_string(count)}}; }

}  // namespace wording

}  // namespace hamster::admin
