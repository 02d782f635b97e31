# tests that are more than one module
add_subdirectory(s3_scripts/runner)
add_subdirectory(simulation)
add_subdirectory(bench)
add_subdirectory(cost)

add_library(hamster_replay STATIC fuzz/replay.cc)
hamster_compile_as(hamster_replay plain)
