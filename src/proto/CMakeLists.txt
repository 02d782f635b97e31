set(outputs)
foreach(name records transfer replica commands raft objects metrics cluster)
    add_custom_command(
        OUTPUT ${CMAKE_BINARY_DIR}/generated/proto/${name}.pb.cc
               ${CMAKE_BINARY_DIR}/generated/proto/${name}.pb.h
        COMMAND ${CMAKE_COMMAND} -E make_directory ${CMAKE_BINARY_DIR}/generated
        COMMAND protobuf::protoc --cpp_out=${CMAKE_BINARY_DIR}/generated -I${HAMSTER_ROOT}/src
                proto/${name}.proto
        WORKING_DIRECTORY ${HAMSTER_ROOT}/src
        DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.proto)
    list(APPEND outputs ${CMAKE_BINARY_DIR}/generated/proto/${name}.pb.cc)
endforeach()
add_library(hamster_proto STATIC ${outputs})
target_include_directories(hamster_proto SYSTEM PUBLIC ${CMAKE_BINARY_DIR}/generated)
target_link_libraries(hamster_proto PUBLIC ext_protobuf)
set_target_properties(hamster_proto PROPERTIES UNITY_BUILD OFF)  # generated names repeat
