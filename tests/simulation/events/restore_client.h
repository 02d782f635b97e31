// Writes and deletes in a versioned bucket of its own, and now and then has it restored to an
// earlier moment: also to one before another restore, and also while it goes on writing.
//
// I20: a restore ends. Then each key is as it was at that moment, unless somebody has written it
// since the restore began, and no version has gone.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "events/calls.h"
#include "events/feed_watch.h"

namespace hamster::simulation {

class RestoreClient {
  public:
    RestoreClient(ClientStage* stage, const FeedWatch* watch)
        : stage_(stage), watch_(watch), calls_(stage, "restore client") {}

    // It does not wait for the end of its last restore.
    Task<void> run(int restores);
    // When the watch has taken a view. The leader may lose power in the middle of a restore.
    void look();
    // Whether the records show a restore that has not ended.
    [[nodiscard]] bool is_running() const;
    // Judges each restore by the records, and reads what they have brought back. None is running.
    Task<void> check();

  private:
    // The versions that were written, by key and id; a restored one stands for its original.
    using Originals = std::map<std::pair<std::string, std::string>, std::string>;

    Task<bool> make_bucket();
    Task<void> write();
    Task<void> begin_restore();
    void judge(const proto::FeedRecord& began, const proto::FeedRecord& ended,
               const Originals& originals);
    Task<void> read(std::string key, std::string version, std::string original);
    void violation(std::string account) {
        stage_->cluster->report().violation("I20", std::move(account));
    }

    ClientStage* stage_;
    const FeedWatch* watch_;
    Calls calls_;
    bool has_bucket_ = false;
    std::uint64_t last_step_ = 0;                   // the sequence of its last record
    std::map<std::string, std::uint64_t> moments_;  // that were asked for, by their text
    std::map<std::string, Tag> tags_;               // of acknowledged versions, by id in hex
};

}  // namespace hamster::simulation
