hamster_module(cluster
    SOURCES
        cluster.cc
        forming/forming_policy.cc forming/empty_node_server.cc forming/discovery_server.cc forming/peer_list.cc forming/discovery.cc
        layout/disk_facts.cc layout/disk_roles.cc layout/disk_admin.cc layout/drain_plan.cc
        layout/durability.cc layout/durability_monitor.cc
        layout/encryption_admin.cc layout/layout_facts.cc layout/layout_controller.cc layout/layout_policy.cc
        layout/crowding.cc layout/join_cost.cc layout/kept_shards.cc layout/layout_admin.cc layout/forecast.cc layout/redundancy_watch.cc
        membership/duplicate_nodes.cc membership/epoch.cc membership/rejoin.cc membership/join.cc
        membership/join_server.cc membership/cluster_controller.cc membership/cluster_controller_rejoin.cc membership/cluster_controller_admin.cc
        membership/labels.cc membership/level_controller.cc membership/level_policy.cc membership/misconfig_detector.cc
        membership/removal.cc
        membership/spread.cc membership/divergence_checker.cc membership/divergence_policy.cc membership/survey.cc
        membership/topology.cc membership/voter_policy.cc membership/wrong_cluster.cc
        membership/rollback_detector.cc membership/rollback_file.cc membership/rollback_recovery.cc membership/own_runs.cc
        membership/log_hash_fetcher.cc membership/copy_files.cc membership/copy_guard.cc
        membership/remaining.cc transport/link_watch.cc
        transport/links.cc transport/port.cc transport/roster.cc transport/address_hints.cc
        trust/root_keys.cc trust/rotation_controller.cc trust/local_rotation.cc trust/rotation_policy.cc
        trust/sealed_file.cc trust/secret_file.cc trust/secret_spare.cc trust/secrets.cc trust/trust.cc
    COLD . BUT "transport/|membership/rollback_detector.cc|layout/durability.cc|layout/disk_(facts|roles)|layout/layout_facts|layout/layout_policy|layout/outlook"
    DEPS hamster_meta hamster_placement hamster_rpc hamster_objects)
hamster_test(cluster
    SOURCES
        layout/disks_test.cc layout/durability_test.cc
        layout/layout_facts_test.cc layout/layout_controller_test.cc layout/layout_policy_test.cc
        layout/join_cost_test.cc layout/kept_shards_test.cc
        membership/epoch_test.cc membership/labels_test.cc membership/level_policy_test.cc
        membership/misconfig_detector_test.cc membership/divergence_policy_test.cc membership/topology_test.cc
        membership/voter_policy_test.cc membership/rollback_file_test.cc
        membership/copy_guard_test.cc membership/remaining_test.cc transport/address_hints_test.cc
        trust/rotation_policy_test.cc trust/secret_file_test.cc trust/secrets_test.cc
        forming/forming_test.cc  # last: it sees found_trust(), which other tests have of their own
    DEPS ext_rapidcheck)
