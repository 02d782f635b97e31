# The library hamster_versions: what `hamster version -json` says of packaging/linked.txt and the
# console's packages. A unit of its own, so that a new version compiles nothing else.
block()
    set(linked ${HAMSTER_ROOT}/packaging/linked.txt)
    set(status ${HAMSTER_SYSROOT}/var/lib/dpkg/status)
    set(lock ${HAMSTER_ROOT}/src/control/console/web/package-lock.json)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${linked} ${status} ${lock})
    set(members "")

    file(STRINGS ${status} fields REGEX "^(Package|Version): ")
    file(STRINGS ${linked} rows REGEX "^[^#]")
    foreach(row ${rows})
        separate_arguments(row UNIX_COMMAND "${row}")
        list(POP_FRONT row package name)
        string(REPLACE "+" "\\+" pattern "Package: ${package}")
        if(NOT "${fields}" MATCHES "${pattern};Version: ([^;]+)")
            message(FATAL_ERROR "packaging/linked.txt names ${package}, which scripts/sysroot has not fetched")
        endif()
        list(APPEND members "\"${name}\":\"${CMAKE_MATCH_1}\"")
    endforeach()

    file(READ ${lock} text)
    string(JSON count LENGTH "${text}" packages)
    math(EXPR last "${count} - 1")
    foreach(index RANGE ${last})
        string(JSON path MEMBER "${text}" packages ${index})
        string(JSON is_dev ERROR_VARIABLE absent GET "${text}" packages "${path}" dev)
        if(NOT is_dev AND path MATCHES ".*node_modules/(.+)")
            string(JSON version GET "${text}" packages "${path}" version)
            list(APPEND members "\"${CMAKE_MATCH_1}\":\"${version}\"")
        endif()
    endforeach()

    list(SORT members)
    list(JOIN members "," members)
    file(CONFIGURE OUTPUT libraries.cc @ONLY CONTENT [[
#include "cli/libraries.h"
const char* hamster::cli::libraries_json() { return R"({@members@})"; }
]])
endblock()
add_library(hamster_versions STATIC ${CMAKE_CURRENT_BINARY_DIR}/libraries.cc)
set_target_properties(hamster_versions PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
