// The chains of a log's entries, also of those that have left it, back to where the slowest member
// stands. By them a member that was away for long learns whether this history descends from its own
// (docs/adr/0066). The files: docs/formats/raft-log.md. Belongs to the loop of its log.
//
// A file counts only if it leads, through later files, to an entry of the log. So one of another
// history is never believed. A file that fails costs its chains and nothing else.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "proto/raft.pb.h"
#include "raft/log.h"

namespace hamster::raft {

class Chains {
  public:
    // Both outlive it.
    Chains(runtime::Disk* disk, std::string dir, Log* log);
    runtime::Task<void> load();

    // No member stands before this entry. Until the first call nothing is saved or removed.
    void need_from(LogIndex index);
    [[nodiscard]] bool is_needed(LogIndex index) const { return index.value >= needed_; }
    // Before the log drops entries up to this committed one.
    runtime::Task<void> save_up_to(LogIndex index);
    runtime::Task<void> remove_unneeded();

    // 0: not known.
    runtime::Task<std::uint64_t> at(LogIndex index);
    // The newest chains that are needed and not here.
    runtime::Task<std::optional<proto::ChainsRequest>> find_gap();
    // The end of another node's gap, or nothing.
    runtime::Task<proto::ChainRun> read_for(proto::ChainsRequest gap);
    // kInvalid: fewer than two chains.
    runtime::Task<Result<void>> add(proto::ChainRun run);

  private:
    struct Link {
        std::uint64_t index = 0;
        std::uint64_t chain = 0;
        auto operator<=>(const Link&) const = default;
    };
    // One file. Its last entry is the first one of the next file.
    struct Piece {
        Link last;
        Link first;
        auto operator<=>(const Piece&) const = default;
    };

    [[nodiscard]] std::string path_of(const Piece& piece) const;
    // The entry is in the log, or right before it.
    runtime::Task<bool> joins_log(Link link);
    // The files that count and begin before the log, the newest first.
    runtime::Task<std::vector<Piece>> trail();
    // These answer nothing if they fail.
    runtime::Task<proto::ChainRun> read_piece(Piece piece);
    runtime::Task<proto::ChainRun> read_log(std::uint64_t first, std::uint64_t last);
    // The chains from `first`, or from a later entry, up to `last`.
    runtime::Task<proto::ChainRun> read(std::uint64_t first, std::uint64_t last);

    runtime::Disk* disk_;
    std::string parent_;
    std::string dir_;
    Log* log_;
    std::uint64_t needed_ = 0;  // 0: not said yet
    std::set<Piece> pieces_;
};

}  // namespace hamster::raft
