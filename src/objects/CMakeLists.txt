hamster_room(objects
    SOURCES ahead_reader.cc body_write.cc collector.cc duty.cc exchange.cc expirer.cc extent.cc get.cc hashed_source.cc incoming.cc judge.cc  layout_table.cc
        orphans.cc pacer.cc parity_check.cc pins.cc placing.cc put.cc reconciler.cc reencode.cc remote.cc repairer.cc resealer.cc
        scrub.cc sealed_body.cc service.cc settle.cc shape.cc shard_write.cc site.cc standing.cc stored_source.cc strays.cc stripe_fetch.cc upkeep.cc
        file_feed.cc losses.cc lost_version.cc part_check.cc put_back.cc walk.cc walk_repair.cc
    DEPS hamster_erasure hamster_keys)
hamster_test(objects SOURCES ../../tests/simulation/partitions.cc ahead_reader_test.cc body_write_test.cc collector_test.cc crash_test.cc duty_test.cc
    exchange_test.cc extent_test.cc incoming_test.cc judge_test.cc placing_test.cc real_test.cc
    reconcile_crash_test.cc reconcile_random_test.cc reconcile_test.cc
    remote_test.cc parity_check_test.cc scrub_test.cc service_test.cc settle_test.cc stripe_fetch_test.cc urgent_test.cc sealed_body_test.cc
    batch_size_test.cc DEPS ext_rapidcheck)
hamster_fuzz(objects_exchange SOURCE exchange_fuzz.cc DEPS hamster_objects)
