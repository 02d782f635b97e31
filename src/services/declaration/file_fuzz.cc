// Any bytes as a declaration: no crash, each fault has a line, and what is accepted is written so
// that it reads the same.
#include <cstdint>

#include "base/assert.h"
#include "base/encoding.h"
#include "declaration/file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace hamster;
    const auto references = [](const std::string&) -> Result<std::string> { return "referred"; };
    const auto read =
        declaration::read_declaration({reinterpret_cast<const char*>(data), size}, references);
    for (const declaration::DeclarationFault& fault : read.faults) {
        HAMSTER_ASSERT(fault.line > 0 && base::is_valid_utf8(fault.text), fault.text);
    }
    if (!read.faults.empty()) return 0;
    const std::string text = declaration::declaration_text(read.declaration);
    if (text.size() > declaration::kMaxDeclarationBytes / 8) return 0;  // aliases have made it grow
    const auto again = declaration::read_declaration(text, references);
    HAMSTER_ASSERT(again.faults.empty(), text);
    HAMSTER_ASSERT(declaration::declaration_text(again.declaration) == text, text);
    return 0;
}
