// The static files of the console's web page, which the build compiles from web/ and embeds in the
// binary. The console's endpoint serves them from memory, each with an ETag and, where it helps,
// gzipped.
#pragma once

#include <span>
#include <string_view>

namespace hamster::console {

struct WebFile {
    std::string_view path;  // "/", "/console.js"
    std::string_view type;
    std::string_view plain;
    std::string_view gzipped;  // empty if `plain` is compressed itself
    std::string_view tag;      // the ETag
    // Only of a document for a sandboxed frame: the hashes of its script and its style, as a
    // content security policy names them.
    std::string_view hashes;
};

// In a library of its own, so that only the binary needs the tools of web/.
std::span<const WebFile> built_files();

}  // namespace hamster::console
