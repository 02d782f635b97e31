hamster_module(scripts SOURCES script.cc COLD . DEPS hamster_admin)
hamster_test(scripts SOURCES script_test.cc)
target_compile_definitions(scripts_test PRIVATE
    HAMSTER_S3_SCRIPTS="${CMAKE_SOURCE_DIR}/tests/s3_scripts")
