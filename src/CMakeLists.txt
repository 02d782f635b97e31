# The one binary, where people look for it: build/<preset>/hamster.
add_executable(hamster main.cc)
hamster_compile_as(hamster plain)
target_link_libraries(hamster PRIVATE hamster_cli ext_malloc)
set_target_properties(hamster PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
