hamster_room(cluster
    SOURCES
        cluster.cc
        forming/forming_policy.cc forming/lobby.cc forming/peer_desk.cc forming/peer_list.cc forming/peer_talk.cc
        layout/disk_facts.cc layout/disk_roles.cc layout/disk_verbs.cc layout/drain_plan.cc
        layout/durability.cc layout/durability_keeper.cc
        layout/encryption_verbs.cc layout/layout_facts.cc layout/layout_keeper.cc layout/layout_policy.cc
        layout/crowding.cc layout/join_cost.cc layout/kept_shards.cc layout/layout_verbs.cc layout/outlook.cc layout/redundancy_watch.cc
        membership/duplicate_nodes.cc membership/epoch.cc membership/homecoming.cc membership/join.cc
        membership/join_server.cc membership/keeper.cc membership/keeper_return.cc membership/keeper_verbs.cc
        membership/labels.cc membership/level_keeper.cc membership/level_policy.cc membership/mixup_keeper.cc
        membership/removal.cc
        membership/spread.cc membership/state_keeper.cc membership/state_policy.cc membership/survey.cc
        membership/topology.cc membership/voter_policy.cc membership/wrong_cluster.cc
        membership/witness.cc membership/witness_file.cc membership/witness_return.cc membership/own_runs.cc
        membership/chain_keeper.cc membership/copy_files.cc membership/copy_guard.cc
        membership/remaining.cc transport/link_watch.cc
        transport/links.cc transport/port.cc transport/roster.cc transport/sightings.cc
        trust/root_keys.cc trust/rotation_keeper.cc trust/rotation_part.cc trust/rotation_policy.cc
        trust/sealed_file.cc trust/secret_file.cc trust/secret_spare.cc trust/secrets.cc trust/trust.cc
    COLD . BUT "transport/|membership/witness.cc|layout/durability.cc|layout/disk_(facts|roles)|layout/layout_facts|layout/layout_policy|layout/outlook"
    DEPS hamster_meta hamster_placement hamster_rpc hamster_objects)
hamster_test(cluster
    SOURCES
        layout/disks_test.cc layout/durability_test.cc
        layout/layout_facts_test.cc layout/layout_keeper_test.cc layout/layout_policy_test.cc
        layout/join_cost_test.cc layout/kept_shards_test.cc
        membership/epoch_test.cc membership/labels_test.cc membership/level_policy_test.cc
        membership/mixup_keeper_test.cc membership/state_policy_test.cc membership/topology_test.cc
        membership/voter_policy_test.cc membership/witness_file_test.cc
        membership/copy_guard_test.cc membership/remaining_test.cc transport/sightings_test.cc
        trust/rotation_policy_test.cc trust/secret_file_test.cc trust/secrets_test.cc
        forming/forming_test.cc  # last: it sees found_trust(), which other tests have of their own
    DEPS ext_rapidcheck)
