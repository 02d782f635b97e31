// Writes a RocksDB store as sorted table files, with the options of the product and with the levels
// of a store that has grown. Every failure ends the program.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "kv/store.h"

namespace hamster::large_store {

using Rows = std::map<std::string, std::string>;

struct Row {
    std::string key;
    std::string value;
};

// Makes the row at a place of one table. Keys grow with the place. Each thread calls its own copy.
using RowMaker = std::function<void(std::uint64_t place, Row* row)>;

struct StorePlan {
    std::string path;
    kv::Options options;
    std::vector<RowMaker> tables;  // no two overlap
    std::uint64_t places = 0;      // in each table
    std::uint64_t about_bytes = 0;
    // The other rows. It is given the sum of those of the tables (meta/counts/state_sum.h).
    std::function<Rows(std::uint64_t sum)> rest;
};

Rows read_store(const std::string& path);
// In place of what is there. Returns when no compaction is due.
void write_store(const StorePlan& plan);

// Calls `job` with each number below `jobs`.
void on_all_cores(std::uint64_t jobs, const std::function<void(std::uint64_t)>& job);

}  // namespace hamster::large_store
