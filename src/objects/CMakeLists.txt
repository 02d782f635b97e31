hamster_room(objects
    SOURCES ahead_reader.cc body_memory.cc body_write.cc collector.cc data_path.cc
        expected_shards.cc expirer.cc extent.cc file_feed.cc hashed_source.cc layout_follower.cc
        layout_table.cc local_node.cc local_shards.cc loop_state.cc losses.cc lost_version.cc
        misplaced_shards.cc orphans.cc pacer.cc parity_check.cc part_check.cc pins.cc placing.cc
        put_back.cc read_path.cc reconcile_context.cc reconciler.cc reencode.cc repairer.cc
        resealer.cc risk.cc risk_survey.cc scrub.cc sealed_body.cc shape.cc shard_write.cc
        stored_source.cc stripe_fetch.cc target_chooser.cc walker.cc walker_repair.cc write_path.cc
        peers/exchange.cc peers/incoming_writes.cc peers/keep_sender.cc peers/peer_health.cc
        peers/shard_client.cc peers/shard_server.cc
    DEPS hamster_erasure hamster_keys)
hamster_test(objects
    SOURCES ../../tests/simulation/partitions.cc ahead_reader_test.cc batch_size_test.cc
        before_layout_test.cc body_write_test.cc collector_test.cc data_path_test.cc
        encryption_test.cc expected_shards_test.cc extent_test.cc layout_follower_test.cc
        lone_node_test.cc parity_check_test.cc placing_test.cc put_crash_test.cc real_test.cc
        reconcile_crash_test.cc reconcile_random_test.cc reconcile_test.cc risk_survey_test.cc
        scrub_test.cc sealed_body_test.cc service_test.cc stripe_fetch_test.cc urgent_test.cc
        peers/exchange_test.cc peers/incoming_writes_test.cc peers/remote_test.cc
    DEPS ext_rapidcheck)
hamster_fuzz(objects_exchange SOURCE peers/exchange_fuzz.cc DEPS hamster_objects)
