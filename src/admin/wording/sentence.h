// A sentence for people, in pieces. The server chooses the words. The command line and the console
// each make users' text harmless in their own way, and show times in their own zone. Pure.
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
    // words: Hamster's own. name: users' text; so is a kind that the reader does not know.
    // quoted: the same, in quotes. object: the same, BUCKET/KEY. time: ISO 8601.
    // keys: a number of keys, which the console calls files.
    std::string kind{};
    std::string text{};
    std::optional<bool> is_detail{};  // the sentence is true without it
    Fields fields() { return {{"kind", &kind}, {"text", &text}, {"is_detail", &is_detail}}; }
};
using Sentence = std::vector<Phrase>;

namespace wording {

using Text = std::optional<std::string>;

// `words` are never users' text. Each {} in them takes the next part; parts may be left over.
Sentence say(std::string_view words, std::initializer_list<Sentence> parts = {});
Sentence as_detail(Sentence sentence);

inline Sentence as_name(const Text& text) { return {Phrase{"name", text.value_or("")}}; }
inline Sentence in_quotes(const Text& text) { return {Phrase{"quoted", text.value_or("")}}; }
inline Sentence as_time(const Text& text) { return {Phrase{"time", text.value_or("")}}; }
inline Sentence as_keys(std::uint64_t count) { return {Phrase{"keys", std::to_string(count)}}; }

}  // namespace wording

}  // namespace hamster::admin
