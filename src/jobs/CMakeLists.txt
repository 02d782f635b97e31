hamster_room(jobs SOURCES backoff.cc bookmark.cc job.cc pace.cc runner.cc tracker.cc
    DEPS hamster_runtime)
hamster_test(jobs SOURCES bookmark_test.cc pace_test.cc runner_test.cc)
