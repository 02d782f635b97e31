hamster_module(raft
    SOURCES core.cc core_election.cc core_follow.cc core_lead.cc core_rollback.cc driver/catch_up.cc
            driver/cluster_clock.cc driver/driver.cc driver/driver_apply.cc driver/entry_cache.cc
            driver/messenger.cc driver/waiters.cc driver/write_queue.cc log.cc lost_log.cc peer_history.cc
            log_hashes.cc term_map.cc vote.cc
    DEPS hamster_jobs hamster_wal hamster_kv hamster_proto)
hamster_test(raft SOURCES core_rollback_test.cc core_test.cc driver/catch_up_test.cc driver/cluster_clock_test.cc
                          driver/driver_damage_test.cc driver/driver_disks_test.cc driver/driver_reads_test.cc
                          driver/driver_test.cc driver/driver_store_test.cc log_test.cc
                          driver/waiters_test.cc)
set_source_files_properties(core_rollback_test.cc core_test.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # testing/core_scene.h has the words of driver_scene.h
