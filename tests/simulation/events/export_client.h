// Has the audit log exported into a locked bucket of the same cluster, and checks the files as an
// auditor would.
//
// I21: the files verify, and hold the records of the feed. They lack only what the export counts as
// lost.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "events/calls.h"
#include "events/feed_watch.h"

namespace hamster::simulation {

class ExportClient {
  public:
    ExportClient(ClientStage* stage, const FeedWatch* watch)
        : stage_(stage), watch_(watch), calls_(stage, "export client") {}

    // It tries for a while. Nothing happens once it has succeeded.
    Task<void> set_up();
    // Each view that the watch has taken.
    void look(const meta::View& view);
    // The last record so far that calls for a file: the export's own do not.
    [[nodiscard]] std::uint64_t last_to_cover() const;
    // Empty once the export has come to this record.
    [[nodiscard]] std::string backlog(std::uint64_t last) const;
    Task<void> switch_off_and_check(std::uint64_t last);

  private:
    using Files = std::map<std::string, std::string>;  // by name

    Task<bool> try_to_set_up();
    Task<Files> read_files();
    void verify(const Files& files);
    // The sequences of the records in them.
    std::set<std::uint64_t> compare_with_feed(const Files& files);
    void violation(std::string account) {
        stage_->cluster->report().violation("I21", std::move(account));
    }

    ClientStage* stage_;
    const FeedWatch* watch_;
    Calls calls_;
    bool is_set_up_ = false;
    // As the metadata has them.
    std::string public_key_;
    proto::FeedCursor cursor_;
    std::uint64_t first_ = 0;  // of the feed, when the export was first seen
};

}  // namespace hamster::simulation
