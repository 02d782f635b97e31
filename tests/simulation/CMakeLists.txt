# What judges a history. Apart from the simulator, so that it has tests of its own.
hamster_module(simulation SOURCES history.cc linearizability.cc DEPS hamster_runtime_sim)
target_include_directories(hamster_simulation PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
set(runner campaign.cc corpus.cc corpus_file.cc hooks.cc hunt.cc)
hamster_test(simulation
    SOURCES ${runner} content.cc model.cc campaign_test.cc corpus_test.cc linearizability_test.cc model_test.cc
    DEPS hamster_crypto)

add_executable(hamster-sim
    ${runner}
    clusters/attack.cc clusters/bodies.cc clusters/checks.cc clusters/clients.cc clusters/disks.cc clusters/encryption.cc clusters/errands.cc clusters/faults.cc
    clusters/member.cc clusters/cluster_plan.cc clusters/promises.cc clusters/quotas.cc clusters/recovery.cc clusters/releases.cc clusters/rotations.cc clusters/cluster_scenario.cc clusters/storage.cc clusters/uploads.cc clusters/verbs.cc clusters/versions.cc clusters/world.cc content.cc main.cc model.cc odd_headers.cc
    plan.cc partitions.cc s3_client.cc scenario.cc workload.cc workload_list.cc workload_upload.cc clusters/access.cc
    events/calls.cc events/events.cc events/events_client.cc events/export_client.cc events/feed_reader.cc events/feed_watch.cc events/ledger.cc events/receiver.cc events/restore_client.cc events/rules.cc
    clusters/past.cc
    backups/backup_operator.cc backups/backup_scenario.cc backups/client.cc backups/store_history.cc
    backups/backup_plan.cc backups/bucket_destination.cc backups/destination.cc backups/destination_faults.cc backups/other_restic.cc
    backups/repository_reader.cc backups/restore_operator.cc backups/shell.cc backups/status_watch.cc
    bad_media.cc threads.cc
    compression.cc clusters/compressing.cc
    clusters/lasting_faults.cc clusters/verdicts.cc
    clusters/last_shards.cc clusters/lost_watch.cc
    forming/fleet.cc forming/forming_plan.cc forming/forming_scenario.cc forming/outcome.cc forming/peer.cc forming/troubles.cc forming/writers.cc
    metadata_damage.cc
    lone/faults.cc lone/life.cc lone/run.cc lone/space.cc
    disks/caretaker.cc disks/demands.cc disks/disks_scenario.cc disks/host.cc disks/ordeal.cc disks/rack.cc disks/rack_plan.cc disks/tenants.cc disks/truth.cc
    operator/answers.cc operator/environment.cc operator/faults.cc operator/operator.cc operator/operator_scenario.cc operator/remedies.cc operator/site.cc operator/writes.cc
    protect/bucket_state.cc protect/changes.cc protect/junk.cc protect/protect_scenario.cc protect/raid.cc protect/restorer.cc protect/small_disks.cc protect/thief.cc protect/window_model.cc
    sites/author.cc sites/inspector.cc sites/outages.cc sites/sites_plan.cc sites/sites_scenario.cc sites/stage.cc sites/steward.cc
    sites/drill/audit.cc sites/drill/disasters.cc sites/drill/drill.cc sites/drill/errands.cc sites/drill/model.cc sites/drill/picture.cc sites/drill/remedies.cc sites/drill/reports.cc sites/drill/rounds.cc)
hamster_units(hamster-sim "sites/" "disks/" "operator/" "protect/" "backups/" "campaign|corpus|hooks|hunt|main")
hamster_compile_as(hamster-sim hot)
hamster_unfuzzed(hamster-sim)
target_link_libraries(hamster-sim PRIVATE hamster_repair hamster_simulation ext_boost_json ext_malloc)
set_target_properties(hamster-sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

# Cheaper stand-ins for what libraries do. Sanitizers must see the originals at work, and --wrap
# does not reach into shared libraries.
if(HAMSTER_STATIC AND NOT HAMSTER_SANITIZE)
    set(stand_ins free_lists.cc known_certificates.cc)
    target_sources(hamster-sim PRIVATE ${stand_ins})
    set_source_files_properties(${stand_ins} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    foreach(symbol _Znwm _ZdlPv _ZdlPvm free d2i_X509 X509_verify)
        target_link_options(hamster-sim PRIVATE LINKER:--wrap=${symbol})
    endforeach()
endif()
