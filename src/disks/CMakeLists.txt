hamster_room(disks SOURCES judge.cc probe_file.cc watch.cc DEPS hamster_jobs hamster_proto)
hamster_test(disks SOURCES judge_test.cc watch_test.cc)
