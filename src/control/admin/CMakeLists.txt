hamster_module(admin
    SOURCES
        api.cc openapi.cc request_reader.cc echoed_response.cc
        call.cc change_log.cc control_socket.cc credentials.cc dispatch.cc monitoring_handler.cc
        fields.cc http_server.cc identities.cc key_use_tracker.cc
        metadata_backup.cc operation.cc root_key_pairs.cc undo_window_survey.cc usage_survey.cc write_survey.cc
        alarms/alarm.cc alarms/alarm_monitor.cc alarms/assessment.cc alarms/cluster_alarms.cc
        alarms/node_alarms.cc alarms/self_check.cc alarms/alarm_debouncer.cc
        alarms/health_checks.cc alarms/key_alarms.cc alarms/key_comparison.cc alarms/master_key_unlocker.cc
        alerts/alerter.cc alerts/channel.cc alerts/channels.cc alerts/ledger.cc alerts/observation.cc
        alerts/peers.cc alerts/policy.cc
        alarms/own_health.cc alarms/site_alarms.cc
        expiry_obstacles.cc ops/compression.cc ops/protection.cc ops/feed/audit_reads.cc
        ops/site/consent.cc
        ops/backups/plan_status.cc ops/backups/plans.cc
        ops/backups/opened_plan.cc ops/backups/plan_alarms.cc ops/backups/runs.cc
        ops/backups/snapshots.cc
        ops/disks/disk_names.cc ops/disks/disk_status.cc ops/disks/disks.cc ops/disks/free_paths.cc
        ops/disks/own_disks.cc alarms/disk_alarms.cc
        ops/alerts.cc
        ops/access.cc ops/backup.cc ops/chosen_pairs.cc ops/cluster_status.cc ops/durability.cc
        ops/feed/audit_export.cc ops/restored_senders.cc ops/store_copies.cc ops/second_history.cc
        ops/transfer/imports.cc
        ops/encryption.cc ops/feed/events.cc ops/feed/feed_settings.cc ops/layout.cc ops/object_lock.cc ops/feed/restore.cc
        ops/declare/export.cc ops/backups/backup_restore.cc ops/backups/unfinished_restores.cc
        ops/losses.cc ops/master_keys.cc ops/members.cc ops/rotation.cc ops/settings.cc ops/sign_on.cc ops/status.cc
        ops/transfer/import_iam.cc
        ops/query_members.cc ops/live/jobs.cc ops/redaction.cc ops/report.cc ops/live/trace.cc
        ops/buckets.cc ops/free_space.cc ops/repair_plan.cc
        ops/publish.cc ops/unsafe_objects.cc ops/usage.cc ops/join_tokens.cc ops/user_keys.cc ops/users.cc
        ops/feed/target_status.cc ops/feed/webhooks.cc
        wording/operation_words.cc wording/records.cc wording/restores.cc wording/sentence.cc
        ops/site/site_versions.cc
        ops/declare/apply.cc ops/declare/declaring_node.cc
        ops/site/site_status.cc ops/site/sites.cc
        ops/transfer/link_status.cc ops/transfer/remotes.cc ops/transfer/replication.cc
        ops/transfer/replica_consent.cc ops/transfer/import_report.cc
        ops/transfer/link_comparison.cc
        ops/metrics.cc metrics/activity.cc metrics/disk_trend.cc metrics/history.cc metrics/metrics_recorder.cc
        metrics/pseudonyms.cc metrics/status_gauges.cc metrics/totals.cc metrics/vitals.cc
    COLD . BUT credentials|root_key_pairs
    UNITS ops/feed/|ops/transfer/ ops/
    DEPS hamster_backup hamster_declaration hamster_importer hamster_sites hamster_cluster hamster_reconcile ext_boost_json)
hamster_test(admin SOURCES
    ops/backups/plans_test.cc
    ops/disks/disks_test.cc
    ops/site/site_status_test.cc
    ops/transfer/reports_test.cc
    alerts/channels_test.cc alerts/ledger_test.cc alerts/peers_test.cc alerts/policy_test.cc
    built_in_policies_test.cc
    metrics/activity_test.cc metrics/disk_trend_test.cc metrics/history_test.cc metrics/totals_test.cc
    request_reader_test.cc wording/operation_words_test.cc
    change_log_test.cc fields_test.cc openapi_test.cc operation_test.cc ops/free_space_test.cc ops/redaction_test.cc
    protected_buckets_test.cc
    alarms/assessment_test.cc alarms/key_comparison_test.cc alarms/alarm_debouncer_test.cc)
if(BUILD_TESTING)
    target_compile_definitions(admin_test PRIVATE HAMSTER_ADMIN_TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata")
endif()
