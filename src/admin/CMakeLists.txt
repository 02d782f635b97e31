hamster_room(admin
    SOURCES backup_api.cc cluster_api.cc control.cc credentials.cc encryption_api.cc endpoints.cc http_server.cc identities.cc
            layout_api.cc locks_api.cc master_keys_api.cc objects_api.cc access_api.cc root_pairs.cc rotation_api.cc settings_api.cc
            losses_api.cc users_api.cc
    DEPS hamster_iam hamster_cluster hamster_reconcile ext_boost_json)
hamster_test(admin SOURCES)
