# The page, as a library of its own: a change of the page compiles nothing else. build.mjs names the
# sources that it has read in a depfile.
set(built ${CMAKE_CURRENT_BINARY_DIR}/built_files.cc)
add_custom_command(
    OUTPUT ${built}
    COMMAND ${HAMSTER_ROOT}/scripts/setup console
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/build.mjs ${CMAKE_CURRENT_BINARY_DIR}
    DEPENDS build.mjs icon.svg index.html manual.mjs package-lock.json tsconfig.json
    DEPFILE ${built}.d
    COMMENT "Bundling the web console"
    VERBATIM)
add_library(hamster_console_files STATIC ${built})
set_target_properties(hamster_console_files PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)

set(letters ${CMAKE_CURRENT_BINARY_DIR}/letter_table.cc)
add_custom_command(
    OUTPUT ${letters}
    COMMAND node ${CMAKE_CURRENT_SOURCE_DIR}/letters.mjs ${letters}
    DEPENDS letters.mjs
    COMMENT "Writing the table of letters"
    VERBATIM)
add_library(hamster_console_letters STATIC ${letters})
set_target_properties(hamster_console_letters PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
