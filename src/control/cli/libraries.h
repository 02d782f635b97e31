// Lists the third-party libraries in this binary and their versions, for bug reports
// (system_facts.h). The build generates the definition in cmake/versions.cmake.
#pragma once

namespace hamster::cli {

// A JSON object: each name with the version of its Debian or npm package.
const char* libraries_json();

}  // namespace hamster::cli
