hamster_module(jobs SOURCES backoff.cc resume_point.cc job.cc rate_limiter.cc runner.cc progress_tracker.cc
    DEPS hamster_runtime)
hamster_test(jobs SOURCES resume_point_test.cc rate_limiter_test.cc runner_test.cc)
