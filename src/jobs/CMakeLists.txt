hamster_room(jobs SOURCES backoff.cc job.cc pace.cc runner.cc tracker.cc DEPS hamster_runtime)
hamster_test(jobs SOURCES pace_test.cc runner_test.cc)
