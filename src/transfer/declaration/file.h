// A declaration as YAML: docs/reference/declaration.md. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "transfer/declaration/declaration.h"

namespace hamster::transfer {

inline constexpr std::size_t kMaxDeclarationBytes = 16U << 20U;  // 10,000 users and as many buckets

// Gives all bytes behind "env:NAME" or "file:PATH". The text of its error is shown.
using ReferenceReader = std::function<Result<std::string>(const std::string& reference)>;

struct DeclarationFile {
    Declaration declaration{};               // of no use if there are faults
    std::vector<DeclarationFault> faults{};  // by line
    std::string text{};                      // in UTF-8; it reads the same
};
// Checks each value, but not whether a name refers to something: that may be in the store.
DeclarationFile read_declaration(std::string_view bytes, const ReferenceReader& references);

// Of a secret with a reference it writes only that.
std::string declaration_text(const Declaration& declaration);

// Whether a file would say the same of both. They may differ in how a client wrote them, and in
// what apply has set. Either may be empty.
bool is_written_alike(const proto::BucketSetting& a, const proto::BucketSetting& b);

// A JSON schema, for editors.
std::string declaration_schema();

}  // namespace hamster::transfer
