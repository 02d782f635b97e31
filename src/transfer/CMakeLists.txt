hamster_room(transfer
    SOURCES
        fencing_token_sender.cc context.cc jobs.cc remotes.cc throttle.cc
        # import: the job
        import/compare_bucket.cc import/comparison.cc import/copier.cc import/copy_bucket.cc
        import/fetch.cc import/fetch_parts.cc import/imports.cc import/ledger.cc import/listed.cc
        import/run.cc import/source_body.cc import/survey.cc import/tally.cc import/bucket_checks.cc
        import/permission_probe.cc import/walks.cc import/compare_stores.cc import/lost_bytes_repair.cc
        import/provenance.cc import/read_back.cc import/remove_deleted.cc import/source_acls.cc

        # a declaration: its file
        declaration/file.cc declaration/file_buckets.cc declaration/file_entities.cc
        declaration/file_rules.cc declaration/form.cc declaration/form_protos.cc
        declaration/form_reader.cc declaration/form_schema.cc declaration/form_table.cc
        declaration/form_writer.cc declaration/json_as_yaml.cc declaration/of_store.cc declaration/public_folders.cc
        declaration/yaml_policy.cc declaration/yaml_reader.cc declaration/yaml_writer.cc

        # what is compared and counted
        import/counters.cc observed_version.cc

        # import: settings and users
        import/bucket_settings.cc import/foreign_policy.cc import/minio_iam_file.cc
        import/minio_iam_plan.cc import/source_settings.cc

        # sites: the pairing
        site/site_server.cc site/envelope.cc site/alterations.cc site/site_calls.cc site/site_connection.cc site/pairing.cc site/site_fencing_token.cc site/site_jobs.cc
        site/site_client.cc site/pairing_status.cc site/token.cc

        # sites: settings and identities
        site/bucket_queue.cc site/description.cc site/description_check.cc site/description_steps.cc
        site/description_text.cc site/sync_plan.cc site/settings_sync_job.cc site/target_state.cc
        site/target_state_adoption.cc site/target_state_buckets.cc site/target_state_cluster.cc site/target_state_entities.cc
        site/target_state_own_changes.cc site/target_state_excess_rights.cc site/stale_grants.cc
        site/target_state_keys.cc site/target_state_removals.cc site/harmless.cc site/description_items.cc site/description_sync.cc

        # replication: the sender
        replication/destination.cc replication/link_connection.cc replication/link_queue.cc
        replication/link_sender.cc replication/link_result_writer.cc replication/links.cc
        replication/link_rules.cc replication/local_body.cc replication/outgoing_versions.cc
        replication/shared_client.cc replication/to_site.cc

        # replication: to another Hamster
        replication/hamster.cc replication/hamster_compare.cc replication/hamster_wire.cc
        replication/hamster_read_back.cc

        # replication: to other stores
        replication/other_store.cc replication/other_store_compare.cc
        replication/other_store_offer.cc replication/other_store_settings.cc
        replication/other_store_spot.cc

    COLD .
    UNITS site/ declaration/
    DEPS hamster_feed hamster_iam ext_boost_json ext_zlib ext_pugixml ext_yaml)
hamster_test(transfer
    SOURCES
        import/imports_test.cc throttle_test.cc fencing_token_sender_test.cc
        site/sealing_test.cc declaration/file_test.cc
        # import: the job
        import/comparison_test.cc observed_version_test.cc

        # import: settings and users
        import/access_import_test.cc

        # sites: settings and identities
        site/target_state_buckets_test.cc site/target_state_identities_test.cc site/description_sync_test.cc

        # replication: the sender
        replication/link_sender_test.cc

        # replication: to another Hamster
        replication/hamster_test.cc

        # replication: to other stores
        replication/other_store_test.cc

    DEPS hamster_reconcile)
hamster_fuzz(declaration SOURCE declaration/file_fuzz.cc DEPS hamster_transfer)
hamster_fuzz(minio_iam SOURCE import/minio_iam_file_fuzz.cc DEPS hamster_transfer)
hamster_fuzz(site_sealing SOURCE site/sealing_fuzz.cc DEPS hamster_transfer)
hamster_fuzz(site_description SOURCE site/description_fuzz.cc DEPS hamster_transfer)
