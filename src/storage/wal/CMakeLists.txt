hamster_module(wal
    SOURCES file_walk.cc files.cc format.cc retrying_read.cc reader.cc recovery.cc salvage.cc writer.cc
    DEPS hamster_runtime)
hamster_test(wal SOURCES crash_test.cc format_test.cc wal_test.cc)
hamster_fuzz(wal SOURCE wal_fuzz.cc DEPS hamster_wal)
