// The implementations behind hash.h, and private to it: XXH3 compiled for several instruction sets,
// of which one is chosen at run time. All give the same results, but the AVX versions are several
// times faster on large inputs.
//
// Their source files are compiled with flags that the running CPU may not support. They must
// therefore include nothing that could emit an inline function, which the linker might then use for
// other code.
#pragma once

#include <stddef.h>
#include <stdint.h>

namespace hamster::base {

struct HashKernel {
    uint64_t (*hash_64)(const void* data, size_t size, uint64_t seed);
    // out: the low, then the high word.
    void (*hash_128)(const void* data, size_t size, uint64_t out[2]);
    void (*hash_128_of_two)(const void* a, size_t a_size, const void* b, size_t b_size,
                            uint64_t out[2]);
};

extern const HashKernel kHashBaseline;
#if defined(__x86_64__)
extern const HashKernel kHashAvx2;
extern const HashKernel kHashAvx512;
#endif

}  // namespace hamster::base
