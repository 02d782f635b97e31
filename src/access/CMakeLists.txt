hamster_room(access
    SOURCES actions.cc admin_actions.cc bounds.cc caller.cc condition.cc condition_keys.cc
            document.cc elements.cc
            elements_condition.cc evaluate.cc explain.cc pattern.cc policy.cc principal.cc print.cc
            public.cc reach.cc refusal.cc values.cc
    DEPS hamster_base ext_boost_json)
hamster_test(access
    SOURCES admin_actions_test.cc condition_test.cc evaluate_test.cc
            testing/model_test.cc policy_test.cc public_test.cc)

# It replaces operator new, which jemalloc does too: a program of its own.
add_executable(access_heap_test heap_test.cc)
target_compile_options(access_heap_test PRIVATE ${HAMSTER_WARNINGS})
target_link_libraries(access_heap_test PRIVATE hamster_access GTest::gtest_main)
add_dependencies(unit_tests access_heap_test)
add_test(NAME access_heap COMMAND access_heap_test --gtest_brief=1)
hamster_fuzz(policy SOURCE policy_fuzz.cc DEPS hamster_access)
