// A YAML document as a tree whose nodes know their line numbers, with its parser and writer, for
// declaration files. A scalar stays the text that was written, without YAML's implicit typing. Its
// meaning depends on its position in the file (form.h), so `no` and `007` can be names. No I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "declaration/declaration.h"

namespace hamster::declaration {

struct Yaml {
    enum class Kind : std::uint8_t {
        kNull,
        kBare,   // without quotes: it may be a number or a boolean
        kText,   // written with quotes if a program could take it for anything else
        kBlock,  // text that begins in the next line
        kList,
        kMap,
    };
    Kind kind = Kind::kNull;
    std::uint32_t line = 0;  // for an entry of a map, the line of its key
    std::string name{};      // its key, if it is an entry ("member") of a map
    std::string text{};
    std::vector<Yaml> items{};

    [[nodiscard]] bool is_scalar() const { return kind >= Kind::kBare && kind <= Kind::kBlock; }
    [[nodiscard]] const Yaml* find(std::string_view member) const;  // null: there is none
};

// Parses the one non-empty document in `text`. Aliases and merge keys are expanded, and no map in
// the result has a key twice. An error quotes nothing from the text.
std::expected<Yaml, DeclarationFault> parse_yaml(std::string_view text);

std::string yaml_text(const Yaml& root);

}  // namespace hamster::declaration
