hamster_room(disks
    SOURCES disk_set.cc judge.cc probe_file.cc watch.cc
        mirror/best_copy.cc mirror/fan_out.cc mirror/label_file.cc mirror/ledger.cc mirror/mirrored_disk.cc
        mirror/mirrored_file.cc mirror/reach.cc mirror/resync.cc mirror/tree.cc mirror/log_merge.cc mirror/mirror_scrub.cc
        set/choice.cc set/intake.cc set/former.cc set/renewal.cc mirror/lineage.cc set/keeper.cc set/parts.cc set/read_only.cc set/search.cc set/start.cc
    COLD "disk_set|set/|mirror/(best_copy|label_file|log_merge|mirror_scrub|resync|tree)"
    DEPS hamster_jobs hamster_proto hamster_wal)
hamster_test(disks
    SOURCES disk_set_test.cc judge_test.cc watch_test.cc
        mirror/label_file_test.cc mirror/mirrors_test.cc mirror/power_cut_test.cc)
hamster_fuzz(disk_label SOURCE mirror/label_fuzz.cc DEPS hamster_disks)
