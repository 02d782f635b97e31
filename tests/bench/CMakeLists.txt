# The cost vector of one core: each piece of work on the path of a request, by itself. Debian has
# Google Benchmark as a shared library only, so these programs are not static.
get_directory_property(options LINK_OPTIONS)
list(REMOVE_ITEM options -static)
set_directory_properties(PROPERTIES LINK_OPTIONS "${options}")

add_executable(hamster-micro-bench EXCLUDE_FROM_ALL micro_bench.cc micro_bench_access.cc micro_bench_kv.cc)
target_compile_options(hamster-micro-bench PRIVATE ${HAMSTER_WARNINGS})
target_link_libraries(hamster-micro-bench PRIVATE hamster_access hamster_s3 benchmark::benchmark ext_malloc)
set_target_properties(hamster-micro-bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

# The erasure code beside ISA-L; tests/bench/erasure.py runs it.
add_executable(hamster-erasure-bench EXCLUDE_FROM_ALL erasure_bench.cc)
target_compile_options(hamster-erasure-bench PRIVATE ${HAMSTER_WARNINGS})
target_link_libraries(hamster-erasure-bench PRIVATE hamster_erasure benchmark::benchmark ext_isal
    ext_malloc)
set_target_properties(hamster-erasure-bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
