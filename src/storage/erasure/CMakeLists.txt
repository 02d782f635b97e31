set(erasure_wide)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    set(erasure_wide kernel_avx2.cc kernel_gfni.cc)
    set_source_files_properties(kernel_avx2.cc PROPERTIES COMPILE_OPTIONS -mavx2)
    set_source_files_properties(kernel_gfni.cc PROPERTIES COMPILE_OPTIONS
        "-mavx512f;-mavx512bw;-mgfni;-mprefer-vector-width=512")
endif()
set_source_files_properties(kernel_neon.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
hamster_module(erasure PLAIN
    SOURCES codec.cc combination.cc kernel_neon.cc kernel_portable.cc ${erasure_wide} matrix.cc
            stripe.cc
    DEPS hamster_base)
hamster_test(erasure PLAIN
    SOURCES codec_test.cc field_test.cc stripe_test.cc
    DEPS ext_rapidcheck)

# Debian has ISA-L as a shared library only, and only tests link it: a program of its own.
hamster_test(erasure_oracle MODULE erasure PLAIN DYNAMIC SOURCES oracle_test.cc DEPS isal ext_rapidcheck)
