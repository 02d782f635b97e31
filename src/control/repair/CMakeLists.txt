hamster_module(repair
    SOURCES
        choice.cc conditions.cc dialog.cc engine.cc findings.cc questions.cc session.cc
        lost_objects.cc served_steps.cc stopped_steps.cc
        offline_steps.cc saved_keys.cc
    COLD .
    DEPS hamster_node)
hamster_test(repair SOURCES engine_test.cc offline_steps_test.cc)
