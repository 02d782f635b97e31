// XXH3, for any processor: xxhash.h takes SSE2 on x86-64 and NEON on arm64.
#define HAMSTER_HASH_KERNEL kHashBaseline
#include "base/hash_kernel.inl"
