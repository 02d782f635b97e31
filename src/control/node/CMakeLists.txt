hamster_module(node
    SOURCES
        addresses.cc set_aside.cc console_server.cc data_dir.cc initial_buckets.cc bucket_folders.cc budget.cc cluster_formation.cc free_space_cache.cc front.cc hold.cc init.cc
        level_promise.cc node.cc recover.cc space_reserve.cc root_marks.cc root_sessions.cc saved_flags.cc sealing.cc sizes.cc stop_check.cc
        failed_disk.cc lost_vote.cc spares.cc transfer_jobs.cc upkeep.cc version.cc startup_wait.cc service.cc
        disks/disk_supervisor.cc disks/control_sockets.cc disks/node_disks.cc disks/node_disks_status.cc disks/open_disk.cc
        disks/open_set.cc disks/rules.cc disks/stale.cc disks/accepted_loss.cc declaration_applier.cc declared_keys.cc
        disks/room_keeper.cc disks/shard_space.cc disks/lost_disks.cc blocked_member.cc
        inventory.cc state_verdict.cc metadata_start.cc fronts.cc admin_questions.cc
        history/body_copier.cc history/comparison.cc history/examination.cc history/histories.cc history/locations.cc
        history/restorer.cc disks/metadata_scrub.cc disks/disk_supervisor_read_only.cc disks/read_only_disk.cc
    COLD .
    DEPS hamster_backup hamster_console hamster_mcadmin)
set_source_files_properties(version.cc PROPERTIES
    COMPILE_DEFINITIONS "HAMSTER_VERSION=\"${HAMSTER_VERSION}\"")
hamster_test(node
    SOURCES
        addresses_test.cc admin_cost_test.cc admin_race_test.cc admin_rights_test.cc data_dir_test.cc
        alerting_test.cc budget_test.cc
        callers_test.cc cold_rows_test.cc damaged_index_test.cc unverified_leader_test.cc floor_test.cc jobs_test.cc known_damage_test.cc
        node_test.cc space_reserve_test.cc saved_flags_test.cc service_test.cc disks/rules_test.cc history/histories_test.cc
        spares_test.cc state_verdict_test.cc sessions_test.cc webhooks_test.cc)
