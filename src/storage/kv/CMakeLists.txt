hamster_module(kv SOURCES
    failing_store.cc cached_store.cc checked_store.cc manifest_mark.cc memory_store.cc memory_tree.cc open.cc
    rocksdb_drive.cc rocksdb_files.cc rocksdb_formats.cc rocksdb_options.cc rocksdb_store.cc row_cache.cc
    cold_reads.cc
    rocksdb_tombstones.cc
    table_pin.cc table_scrub.cc tables.cc
    DEPS hamster_runtime ext_rocksdb)
hamster_test(kv SOURCES cached_store_test.cc checked_store_test.cc memory_store_test.cc
    rocksdb_drive_test.cc rocksdb_files_test.cc rocksdb_store_test.cc store_test.cc
    rocksdb_tombstones_test.cc)
