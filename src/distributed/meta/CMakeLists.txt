hamster_module(meta
    SOURCES
        apply/apply.cc apply/apply_bucket.cc apply/apply_bucket_setting.cc apply/apply_cluster.cc
        apply/apply_cluster_nodes.cc apply/apply_complete.cc apply/apply_count_usage.cc apply/apply_dates.cc
        apply/apply_expire.cc apply/apply_histories.cc apply/apply_layout.cc apply/apply_level.cc
        apply/apply_loss.cc apply/apply_object.cc apply/apply_quota.cc apply/apply_recovery.cc
        apply/apply_reencode.cc apply/apply_restore.cc apply/apply_rotation.cc apply/apply_upload.cc
        apply/apply_versioning.cc apply/disk_rows.cc apply/dry_run.cc apply/shell_only.cc apply/warm_up.cc
        apply/room_check.cc buckets/undone_deletes.cc schema/room.cc
        blobs/blob_counts.cc blobs/blob_rows.cc blobs/layout_rows.cc blobs/master_keys.cc blobs/new_blob.cc
        blobs/references.cc
        buckets/bucket_rows.cc buckets/bypasses.cc buckets/expiry_schedule.cc buckets/key_versions.cc
        buckets/kept_versions.cc buckets/past_changes.cc buckets/protection.cc buckets/reverted_attributes.cc
        buckets/unverified_links.cc buckets/object_acl.cc buckets/quotas.cc buckets/recovery_hold.cc
        buckets/replication_queue.cc buckets/upload_watch.cc buckets/usage_counts.cc buckets/withheld_rows.cc
        buckets/last_write.cc buckets/lock_refusal.cc
        buckets/finished_uploads.cc buckets/key_checks.cc buckets/refusal_count.cc buckets/write_rules.cc
        counts/blob_census.cc counts/census_rows.cc counts/state_sum.cc
        feed/alerts.cc view/alerts.cc
        feed/append.cc feed/command_record.cc feed/floods.cc feed/moves.cc feed/targets.cc feed/trim.cc
        iam/apply_access.cc iam/apply_grants.cc iam/apply_dependents.cc iam/apply_identity.cc iam/session_counts.cc
        recovery/checkpoints.cc recovery/history_reader.cc recovery/log_check.cc recovery/log_salvage.cc
        recovery/lost_store.cc recovery/rebuild_store.cc recovery/restore_older.cc
        recovery/sole_voter.cc recovery/starting_points.cc recovery/vote_renewal.cc
        replica/active_store.cc replica/applier.cc replica/apply_pipeline.cc apply/decide.cc replica/checkpointer.cc replica/damage_handler.cc
        replica/floor_gate.cc replica/flusher.cc replica/linearizable_reader.cc replica/lock_time_file.cc replica/open_group.cc
        replica/proposal.cc replica/proposer.cc replica/replica_clock.cc replica/replica_impl.cc
        replica/sealed_proposal.cc replica/snapshot_receiver.cc replica/snapshot_sender.cc
        replica/state_checksums.cc replica/store_state.cc
        schema/cluster_settings.cc schema/command_level.cc schema/composite.cc schema/contradiction.cc
        schema/date_map.cc schema/disks.cc schema/etags.cc schema/feed.cc schema/held_buckets.cc
        schema/keyspace.cc schema/layout.cc schema/stored_names.cc
        schema/level.cc schema/level_table.cc schema/lifecycle.cc schema/lock_clock.cc schema/node_rules.cc
        schema/object_lock.cc schema/origin.cc schema/quota.cc schema/replication.cc schema/restore.cc
        schema/retention_limit.cc schema/site_versions.cc schema/stamp_clock.cc schema/undo_window.cc
        schema/attributes.cc schema/past_values.cc schema/version_mark.cc view/window_history.cc
        snapshots/checkpoint_file.cc snapshots/snapshot.cc snapshots/snapshot_part_reader.cc
        snapshots/table_check.cc snapshots/table_copies.cc snapshots/table_files.cc snapshots/table_transfer.cc
        store/unverified_file.cc store/group_files.cc store/log_anchor.cc store/open_without_store.cc store/row_check.cc
        store/store_dirs.cc
        system/backup_state.cc system/site_rows.cc system/system_rows.cc
        transfer/backup_restores.cc view/backup_restores.cc
        transfer/backups.cc transfer/consent_rules.cc transfer/fencing_tokens.cc transfer/transferred_versions.cc
        transfer/freshness.cc transfer/from_site.cc transfer/imports.cc transfer/link_divergence.cc
        transfer/links.cc transfer/remotes.cc transfer/replica_accounting.cc transfer/site.cc
        transfer/site_expiry.cc transfer/site_guard.cc transfer/site_links.cc transfer/site_news.cc
        transfer/restored_store.cc transfer/site_order.cc transfer/site_settings.cc transfer/unsent.cc transfer/withheld.cc
        txn/command_result.cc txn/staging.cc txn/txn.cc
        view/write_times.cc
        view/backup_plans.cc view/bucket_settings.cc view/declared_grants.cc
        view/compression.cc view/deleted_keys.cc view/feed.cc view/feed_targets.cc view/feed_values.cc
        view/fencing_tokens.cc view/forced_delete.cc view/garbage.cc view/imports.cc view/key_uses.cc view/links.cc
        view/named_versions.cc view/outline.cc view/point_in_time_walk.cc view/restores.cc view/second_histories.cc
        view/restored_store.cc view/site.cc view/site_buckets.cc view/site_links.cc view/site_settings.cc view/slashed_keys.cc
        view/dependent_keys.cc view/temporary_keys.cc view/usage.cc view/version_walk.cc view/view.cc view/view_access.cc
        view/view_cluster.cc view/view_layout.cc view/view_list.cc view/view_secrets.cc view/undo_windows.cc
    COLD "recovery/|store/open_without_store|snapshots/table_(copies|files|transfer)|system/backup_state|iam/apply_|apply/dry_run|apply/apply_(bucket|cluster|histories|level|loss|quota|recovery|rotation)|transfer/(backups|imports|remotes)"
    UNITS apply/|transfer/|iam/|feed/|buckets/|blobs/|system/|txn/
    DEPS hamster_raft hamster_shards hamster_placement hamster_crypto)
hamster_test(meta
    SOURCES
        group_test.cc feed/alerts_test.cc
        apply/apply_cluster_test.cc apply/apply_cost_test.cc apply/apply_layout_test.cc
        apply/apply_loss_test.cc apply/apply_reencode_test.cc apply/apply_test.cc apply/expire_test.cc
        apply/layout_model_test.cc blobs/master_keys_test.cc apply/model_test.cc apply/policies_test.cc
        apply/disk_rows_test.cc apply/quota_test.cc apply/dry_run_test.cc apply/restore_test.cc apply/usage_test.cc
        apply/rotation_test.cc apply/total_test.cc apply/upload_test.cc apply/versions_test.cc
        apply/room_test.cc buckets/last_write_test.cc iam/apply_dependents_test.cc
        apply/quota_rows_test.cc apply/shell_only_test.cc buckets/protection_test.cc feed/feed_test.cc feed/targets_test.cc
        feed/lock_extensions_test.cc
        system/backup_state_test.cc recovery/checkpoint_test.cc recovery/damage_test.cc
        transfer/backup_restores_test.cc
        transfer/backups_test.cc transfer/site_versions_test.cc
        recovery/rebuild_store_test.cc recovery/restore_older_test.cc recovery/sole_voter_test.cc
        recovery/starting_points_test.cc
        counts/blob_census_test.cc replica/proposal_test.cc replica/replica_test.cc
        schema/stamp_clock_test.cc schema/stored_names_test.cc replica/store_state_test.cc
        store/row_check_test.cc replica/lock_time_file_test.cc
        schema/held_buckets_test.cc schema/keyspace_test.cc schema/layout_test.cc schema/level_test.cc
        schema/level_table_test.cc schema/lifecycle_test.cc schema/object_lock_test.cc schema/past_values_test.cc
        schema/retention_limit_test.cc schema/lock_clock_test.cc apply/apply_dates_test.cc
        snapshots/tables_test.cc
        transfer/restored_store_test.cc transfer/site_test.cc transfer/transfer_test.cc view/outline_test.cc view/view_test.cc)
hamster_fuzz(command SOURCE apply/command_fuzz.cc DEPS hamster_meta)
