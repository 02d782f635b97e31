# The libraries of others, from the root that toolchain.cmake has chosen. They are taken from their
# archives also where glibc is not, so every build runs the same code.

# scripts/setup touches it when a root has changed.
if(EXISTS ${HAMSTER_LINKS}/roots.stamp)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${HAMSTER_LINKS}/roots.stamp)
endif()

# As options, which stand before our own code in the linker's command: see hamster_link_first().
function(hamster_archive target)
    add_library(${target} INTERFACE)
    foreach(name ${ARGN})
        set(archive ${HAMSTER_LIBRARY_DIR}/lib${name}.a)
        if(NOT EXISTS ${archive})
            message(FATAL_ERROR "${archive} is missing: run `scripts/setup build`.")
        endif()
        target_link_options(${target} INTERFACE ${archive})
    endforeach()
endfunction()

hamster_archive(ext_openssl ssl crypto zstd z)
hamster_archive(ext_rocksdb rocksdb snappy lz4 zstd bz2 z)
hamster_archive(ext_protobuf protobuf z)
hamster_archive(ext_pugixml pugixml)
hamster_archive(ext_yaml yaml)
hamster_archive(ext_cares cares)
hamster_archive(ext_boost_json boost_json)
hamster_archive(ext_zlib z)
hamster_archive(ext_zstd zstd)
if(HAMSTER_SANITIZE)
    hamster_archive(ext_malloc)
else()
    hamster_archive(ext_malloc jemalloc)
    # Before cold code, from which RocksDB would else get std::string. After jemalloc, for operator new.
    target_link_options(ext_malloc INTERFACE -lstdc++)
endif()

if(BUILD_TESTING)
    hamster_archive(ext_gtest gtest_main gmock gtest)
    hamster_archive(ext_rapidcheck rapidcheck)
    target_compile_options(ext_rapidcheck INTERFACE -Wno-deprecated-declarations)  # std::aligned_storage
endif()
