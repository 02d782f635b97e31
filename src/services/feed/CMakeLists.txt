hamster_module(feed
    SOURCES
        export/audit_file.cc export/backlog.cc export/destination.cc export/exporter.cc export/unsent_records.cc
        export/file_check.cc export/next_file.cc
        export/stream_export.cc export/verifier.cc
        alerts/destination.cc alerts/destination_change.cc alerts/stored_destinations.cc
        node_stream.cc feed_consumers.cc target_secrets.cc
        restore/narrower_setting.cc restore/planner.cc restore/removals.cc restore/restores.cc
        restore/reverts.cc restore/settings_plan.cc restore/tag_access.cc restore/preview.cc restore/survey.cc
        record_filter.cc record_json.cc record_names.cc search.cc
        webhooks/address.cc webhooks/pace.cc webhooks/authentication.cc webhooks/webhook_client.cc webhooks/sender.cc
        webhooks/senders.cc webhooks/stored_webhook.cc webhooks/window.cc
        alerts/delivery.cc alerts/format.cc webhooks/receiver.cc
        operation_recorder.cc
        export/export_change.cc restore/restore_control.cc store_access.cc webhooks/webhook_change.cc
    COLD .
    DEPS hamster_jobs hamster_s3 hamster_s3client hamster_http ext_boost_json)
hamster_fuzz(audit_file SOURCE export/audit_file_fuzz.cc DEPS hamster_feed)
hamster_test(feed
    SOURCES
        export/audit_file_test.cc export/verifier_test.cc
        alerts/destination_test.cc
        alerts/format_test.cc
        node_stream_test.cc
        restore/planner_test.cc restore/settings_plan_test.cc
        webhooks/address_test.cc webhooks/authentication_test.cc webhooks/window_test.cc
        record_json_test.cc search_test.cc)
