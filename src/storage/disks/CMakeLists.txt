hamster_module(disks
    SOURCES directory_check.cc disk_set.cc health_evaluator.cc probe_file.cc health_monitor.cc
        mirror/best_copy.cc mirror/fan_out.cc mirror/label_file.cc mirror/disk_quorum.cc mirror/mirrored_disk.cc
        mirror/file_scope.cc mirror/resync.cc mirror/tree.cc mirror/log_merge.cc mirror/mirror_scrub.cc
        set/mirror_policy.cc set/enrollment.cc set/former_disks.cc set/label_renewal.cc mirror/lineage.cc set/mirror_maintainer.cc set/set_state.cc set/read_only.cc set/search.cc set/start.cc
    COLD "directory_check|disk_set|set/|mirror/(best_copy|label_file|log_merge|mirror_scrub|resync|tree)"
    DEPS hamster_jobs hamster_proto hamster_wal)
hamster_test(disks
    SOURCES disk_set_test.cc health_evaluator_test.cc health_monitor_test.cc
        mirror/label_file_test.cc mirror/mirrors_test.cc mirror/power_cut_test.cc)
hamster_fuzz(disk_label SOURCE mirror/label_fuzz.cc DEPS hamster_disks)
