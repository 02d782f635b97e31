#include "base/assert.h"

#include <cstdio>
#include <cstdlib>

namespace hamster::base {

void report_assertion(const char* condition, const char* file, int line, const char* names,
                      fmt::format_args values) {
    std::string text = *names == 0 ? "" : fmt::format("({}) =", names);
    for (int i = 0; values.get(i); ++i) {
        text += fmt::vformat(fmt::format(" {{{}}}", i), values);
    }
    std::fprintf(stderr, "hamster: assertion failed: %s at %s:%d %s\n", condition, file, line,
                 text.c_str());
    std::fflush(stderr);
    std::abort();
}

}  // namespace hamster::base
