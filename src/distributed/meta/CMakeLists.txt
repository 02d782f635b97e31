hamster_module(meta
    SOURCES
        apply/dry_run.cc apply/warm_up.cc
        apply/apply.cc apply/apply_access.cc apply/apply_bucket.cc apply/apply_bucket_setting.cc
        apply/apply_cluster.cc apply/apply_cluster_nodes.cc apply/apply_complete.cc apply/apply_expire.cc
        apply/apply_count_usage.cc apply/apply_quota.cc apply/apply_restore.cc apply/usage_counts.cc
        apply/apply_identity.cc apply/apply_layout.cc apply/apply_level.cc apply/apply_loss.cc
        apply/apply_object.cc apply/apply_recovery.cc apply/apply_reencode.cc apply/apply_rotation.cc
        apply/apply_upload.cc apply/apply_versioning.cc counts/blob_counts.cc apply/blob_rows.cc
        apply/bypasses.cc apply/expiry_schedule.cc apply/key_versions.cc apply/layout_rows.cc apply/master_keys.cc
        apply/new_blob.cc apply/references.cc apply/session_counts.cc apply/staging.cc apply/txn.cc
        apply/upload_watch.cc feed/moves.cc transfer/fencing_tokens.cc transfer/unsent.cc transfer/changed_buckets.cc view/fencing_tokens.cc
        feed/append.cc feed/command_record.cc feed/targets.cc feed/trim.cc feed/values.cc
        recovery/backup_state.cc recovery/second_histories.cc recovery/history_reader.cc recovery/checkpoint_file.cc recovery/checkpoints.cc recovery/log_check.cc
        recovery/open_without_store.cc recovery/rebuild_store.cc recovery/restore_older.cc recovery/lost_store.cc
        recovery/log_salvage.cc recovery/lone_vote.cc recovery/sole_voter.cc recovery/starting_points.cc
        replica/active_store.cc replica/applier.cc counts/blob_census.cc counts/census_rows.cc
        replica/checkpointer.cc replica/linearizable_reader.cc
        replica/damage_handler.cc replica/flusher.cc replica/log_anchor.cc replica/open_group.cc
        replica/proposal.cc replica/proposer.cc replica/replica_clock.cc replica/replica_impl.cc replica/sealed_proposal.cc
        replica/snapshot.cc replica/snapshot_receiver.cc replica/snapshot_sender.cc replica/stamp_clock.cc
        replica/state_sum.cc replica/store_dirs.cc replica/store_state.cc replica/state_checksums.cc
        replica/snapshot_part_reader.cc replica/row_check.cc replica/lock_time_file.cc
        schema/command_level.cc schema/composite.cc schema/feed.cc schema/held_buckets.cc schema/keyspace.cc
        schema/layout.cc schema/level.cc schema/level_table.cc schema/lifecycle.cc schema/node_rules.cc
        schema/object_lock.cc schema/quota.cc schema/restore.cc schema/retention_limit.cc schema/lock_clock.cc
        apply/apply_dates.cc schema/date_map.cc
        schema/origin.cc schema/replication.cc
        tables/table_check.cc tables/table_copies.cc tables/table_files.cc tables/table_transfer.cc
        transfer/replica_accounting.cc transfer/link_divergence.cc transfer/site_order.cc
        transfer/foreign.cc transfer/freshness.cc transfer/imports.cc transfer/links.cc transfer/replication_queue.cc transfer/remotes.cc
        transfer/site.cc transfer/site_news.cc view/site.cc
        view/feed.cc view/feed_targets.cc view/imports.cc view/links.cc view/named_versions.cc view/outline.cc
        transfer/site_settings.cc view/site_settings.cc view/key_uses.cc view/deleted_keys.cc
        schema/site_versions.cc transfer/consent_rules.cc transfer/site_expiry.cc transfer/site_guard.cc
        transfer/from_site.cc transfer/site_links.cc transfer/withheld.cc view/site_buckets.cc view/site_links.cc
        view/forced_delete.cc schema/version_mark.cc schema/cluster_settings.cc view/slashed_keys.cc
        apply/disk_rows.cc schema/disks.cc view/compression.cc
        view/version_walk.cc view/view.cc view/view_access.cc view/view_cluster.cc view/view_layout.cc
        view/point_in_time_walk.cc view/restores.cc view/temporary_keys.cc view/usage.cc view/view_list.cc view/view_secrets.cc
    COLD "recovery/|tables/table_(copies|files|transfer)|apply/rehearsal|apply/apply_(access|bucket|cluster|identity|level|loss|quota|recovery|rotation)|transfer/(imports|remotes)"
    BUT recovery/checkpoint_file
    UNITS apply/|feed/|transfer/
    DEPS hamster_raft hamster_shards hamster_placement hamster_crypto)
hamster_test(meta
    SOURCES
        group_test.cc
        apply/apply_cluster_test.cc apply/apply_cost_test.cc apply/apply_layout_test.cc
        apply/apply_loss_test.cc apply/apply_reencode_test.cc apply/apply_test.cc apply/expire_test.cc
        apply/layout_model_test.cc apply/master_keys_test.cc apply/model_test.cc apply/policies_test.cc
        apply/disk_rows_test.cc apply/quota_test.cc apply/dry_run_test.cc apply/restore_test.cc apply/usage_test.cc
        apply/rotation_test.cc apply/total_test.cc apply/upload_test.cc apply/versions_test.cc
        feed/feed_test.cc feed/targets_test.cc
        recovery/backup_state_test.cc recovery/checkpoint_test.cc recovery/damage_test.cc
        transfer/site_versions_test.cc
        recovery/rebuild_store_test.cc recovery/restore_older_test.cc recovery/sole_voter_test.cc
        recovery/starting_points_test.cc
        counts/blob_census_test.cc replica/proposal_test.cc replica/replica_test.cc
        replica/stamp_clock_test.cc replica/store_state_test.cc
        replica/row_check_test.cc replica/lock_time_file_test.cc
        schema/held_buckets_test.cc schema/keyspace_test.cc schema/layout_test.cc schema/level_test.cc
        schema/level_table_test.cc schema/lifecycle_test.cc schema/object_lock_test.cc
        schema/retention_limit_test.cc schema/lock_clock_test.cc apply/apply_dates_test.cc
        tables/tables_test.cc
        transfer/site_test.cc transfer/transfer_test.cc view/outline_test.cc view/view_test.cc)
hamster_fuzz(command SOURCE apply/command_fuzz.cc DEPS hamster_meta)
