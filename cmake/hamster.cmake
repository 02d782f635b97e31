# How a room is declared. Sources are listed, never globbed. See docs/internals/building.md.

set(HAMSTER_ROOT ${PROJECT_SOURCE_DIR})
include(${CMAKE_CURRENT_LIST_DIR}/flags.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/libraries.cmake)

# One precompiled header for each kind of code. It can hide a missing include.
file(CONFIGURE OUTPUT empty.cc CONTENT "")
add_custom_target(precompiled)
function(hamster_precompiled kind header)
    add_library(precompiled_${kind} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/empty.cc)
    target_compile_options(precompiled_${kind} PRIVATE ${HAMSTER_FLAGS_${kind}} "SHELL:-Xclang -fno-pch-timestamp")
    target_precompile_headers(precompiled_${kind} PRIVATE ${HAMSTER_ROOT}/cmake/${header})
    set_target_properties(precompiled_${kind} PROPERTIES UNITY_BUILD OFF)
    add_dependencies(precompiled_${kind} schemas)
    add_dependencies(precompiled precompiled_${kind})
endfunction()
hamster_precompiled(hot precompiled.h)
hamster_precompiled(cold precompiled_cold.h)

# `kind` is hot, cold or test; or plain, for full optimization without the precompiled header.
function(hamster_compile_as target kind)
    target_compile_options(${target} PRIVATE ${HAMSTER_WARNINGS} ${HAMSTER_FLAGS_${kind}})
    if(NOT kind STREQUAL plain)
        target_compile_options(${target} PRIVATE "SHELL:-Xclang -fno-pch-timestamp")
        target_precompile_headers(${target} REUSE_FROM precompiled_${kind})
    endif()
endfunction()

# Of an inline function or a template, the linker keeps the first copy that it meets. That must be an
# optimized one, and not that of cold code or of a test.
function(hamster_link_first target)
    target_link_options(${target} INTERFACE "-Wl,--whole-archive,$<TARGET_FILE:${target}>,--no-whole-archive")
endfunction()

# The counters that guide a fuzzer make code slower to compile and to run. Rooms that judge no input
# of a fuzzer have none.
set(HAMSTER_UNFUZZED "^hamster_(limit|raft|cluster|admin|console|node|bench|cli|scripts|simulation)$")
function(hamster_unfuzzed target)
    if(HAMSTER_FUZZ)  # not -fno-sanitize: the precompiled header would not fit
        target_compile_options(${target} PRIVATE
            -fno-sanitize-coverage=inline-8bit-counters,indirect-calls,trace-cmp,pc-table,stack-depth)
    endif()
endfunction()

# The sources of `target` that begin with one of these patterns make a unit, and all others one more.
function(hamster_units target)
    set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
    get_target_property(sources ${target} SOURCES)
    foreach(source ${sources})
        set(unit main)
        foreach(pattern ${ARGN})
            if(source MATCHES "^(${pattern})")
                string(REGEX MATCH "[a-z_/]*[a-z]" unit ${pattern})
                string(MAKE_C_IDENTIFIER ${unit} unit)
                break()
            endif()
        endforeach()
        set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
    endforeach()
endfunction()

# hamster_room(name SOURCES a.cc ... DEPS room ext ... [PLAIN] [COLD pattern [BUT pattern]] [UNITS pattern ...])
#   PLAIN  it calculates, and needs neither coroutines nor protobuf
#   COLD   how the sources begin that do no work for each S3 request, byte or partition; "." for all
#   BUT    those of them that do
#   UNITS  see hamster_units()
function(hamster_room name)
    cmake_parse_arguments(R "PLAIN" "COLD;BUT" "SOURCES;DEPS;UNITS" ${ARGN})
    set(room hamster_${name})
    set(hot ${R_SOURCES})
    set(cold)
    if(R_COLD)
        set(cold ${R_SOURCES})
        list(FILTER cold INCLUDE REGEX "^(${R_COLD})")
        if(R_BUT)
            list(FILTER cold EXCLUDE REGEX "^(${R_BUT})")
        endif()
        list(REMOVE_ITEM hot ${cold})
    endif()
    set(parts ${room})
    if(NOT hot)
        add_library(${room} STATIC ${cold})
        hamster_compile_as(${room} cold)
    else()
        add_library(${room} STATIC ${hot})
        hamster_link_first(${room})
        if(R_PLAIN)
            hamster_compile_as(${room} plain)
        else()
            hamster_compile_as(${room} hot)
        endif()
        if(cold)
            add_library(${room}_cold STATIC ${cold})
            hamster_compile_as(${room}_cold cold)
            target_link_libraries(${room} PUBLIC ${room}_cold)
            list(APPEND parts ${room}_cold)
        endif()
    endif()
    target_link_libraries(${room} PUBLIC ${R_DEPS})
    foreach(part ${parts})
        hamster_units(${part} ${R_UNITS})
        if(room MATCHES "${HAMSTER_UNFUZZED}")
            hamster_unfuzzed(${part})
        endif()
    endforeach()
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/tests.cmake)
