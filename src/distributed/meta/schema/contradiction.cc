#include "meta/schema/contradiction.h"

#include <string>

#include "base/encoding.h"

namespace hamster::meta {

std::unexpected<Error> contradiction_in(std::string_view row) {
    const std::string hex = base::hex_encode(base::as_bytes(row.substr(0, 64)));
    return fail(Code::kContradiction, "metadata row " + hex + " does not fit the others");
}

}  // namespace hamster::meta
