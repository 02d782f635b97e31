hamster_module(placement PLAIN
    SOURCES balance.cc draft.cc encoding.cc even.cc fill.cc layout.cc movement.cc profile.cc score.cc table.cc
            first_slots.cc automatic_profile.cc tolerance.cc tree.cc usable.cc vacate.cc
    DEPS hamster_erasure)
if(HAMSTER_FUZZ)
    # Tests of all rooms spend their time in these loops, and no fuzzer reaches them. With the checks
    # of the sanitizers, even std::max is too large for clang's own limit of inlining.
    set_property(SOURCE draft.cc even.cc fill.cc PROPERTY COMPILE_OPTIONS -O2 ${HAMSTER_NO_COUNTERS}
        -mllvm=-inline-threshold=1000 -fno-sanitize-address-outline-instrumentation)
endif()
# A case is a whole table, or a dozen: a hundred of each property take minutes.
set(placement_cases 20)
if(HAMSTER_SANITIZE)
    set(placement_cases 3)
endif()
hamster_test(placement PLAIN
    SOURCES encoding_test.cc layout_property_test.cc layout_test.cc profile_test.cc score_test.cc
            table_test.cc usable_test.cc automatic_profile_test.cc
    ENVIRONMENT "RC_PARAMS=seed=20261122 max_success=${placement_cases}"
    DEPS ext_rapidcheck)
hamster_fuzz(layout SOURCE layout_fuzz.cc DEPS hamster_placement)
