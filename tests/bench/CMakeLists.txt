# The cost vector of one core: each piece of work on the path of a request, by itself.
add_executable(hamster-micro-bench EXCLUDE_FROM_ALL micro_bench.cc micro_bench_access.cc micro_bench_kv.cc)
target_link_libraries(hamster-micro-bench PRIVATE hamster_access hamster_s3)

# The erasure code beside ISA-L; tests/bench/erasure.py runs it.
add_executable(hamster-erasure-bench EXCLUDE_FROM_ALL erasure_bench.cc)
target_link_libraries(hamster-erasure-bench PRIVATE hamster_erasure isal)

foreach(program hamster-micro-bench hamster-erasure-bench)
    hamster_compile_as(${program} plain)
    target_link_libraries(${program} PRIVATE benchmark ext_malloc)
    # Debian has Google Benchmark as a shared library only.
    set_target_properties(${program} PROPERTIES HAMSTER_DYNAMIC ON RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endforeach()

# Makes a store of many objects without PUTs; tests/bench/large_store.py runs it.
add_executable(hamster-large-store EXCLUDE_FROM_ALL
    large_store/main.cc large_store/metadata.cc large_store/objects.cc large_store/segments.cc large_store/tables.cc)
hamster_compile_as(hamster-large-store hot)
target_link_libraries(hamster-large-store PRIVATE hamster_meta hamster_shards ext_malloc)
set_target_properties(hamster-large-store PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
