// A snapshot of table files on its way: one run of bytes, first the list and then the files. The
// receiver says at which offset it goes on. docs/formats/raft-messages.md. Control loop; one call
// at a time.
#pragma once

#include "meta/tables/table_check.h"
#include "meta/tables/table_files.h"

namespace hamster::meta {

class OutgoingTables {
  public:
    OutgoingTables(runtime::Disk* disk, std::shared_ptr<const PinnedTables> tables);
    // Without bytes: it asks for the offset, or at the end for more of the check.
    [[nodiscard]] const proto::TablePiece& question() const { return question_; }
    // At the end: question().
    runtime::Task<Result<proto::TablePiece>> read(std::uint64_t offset);

  private:
    runtime::Disk* disk_;
    std::shared_ptr<const PinnedTables> tables_;
    std::string list_;
    proto::TablePiece question_;
    const kv::TableFile* open_ = nullptr;  // as input_
    TableInput input_;
};

class IncomingTables {
  public:
    // `dir` becomes a store.
    IncomingTables(runtime::World* world, std::string dir, const proto::TablePiece& first)
        : world_(world),
          dir_(std::move(dir)),
          list_checksum_(first.list_checksum()),
          list_bytes_(first.list_bytes()) {}

    // Two replicas with the same rows have different files.
    [[nodiscard]] bool is_of(const proto::TablePiece& piece) const {
        return piece.list_checksum() == list_checksum_ && piece.list_bytes() == list_bytes_;
    }
    // A piece at another offset changes nothing. True: the store is durable and whole. Not again
    // after that, nor after an error.
    runtime::Task<Result<bool>> take(proto::TablePiece piece);
    [[nodiscard]] std::uint64_t offset() const { return offset_; }

  private:
    Result<void> add_to_list(const std::string& bytes);
    runtime::Task<Result<void>> add_to_table(std::string bytes);
    runtime::Task<Result<bool>> check_more();

    runtime::World* world_;
    std::string dir_;
    std::uint64_t list_checksum_;
    std::uint64_t list_bytes_;
    std::uint64_t offset_ = 0;
    std::string list_;
    std::shared_ptr<const kv::TableSet> set_;  // null until the list is there
    std::size_t begun_ = 0;                    // tables
    TableOutput output_;
    std::optional<TableCheck> check_;
};

}  // namespace hamster::meta
