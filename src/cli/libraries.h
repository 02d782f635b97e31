// The libraries of others that are in this binary. cmake/versions.cmake writes the definition.
#pragma once

namespace hamster::cli {

// A JSON object: each name with the version of its Debian or npm package.
const char* libraries_json();

}  // namespace hamster::cli
