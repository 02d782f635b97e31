// The transaction in which the metadata's state machine (apply) runs one command. Its reads see its
// own changes and those of earlier commands (staging.h). A refusal drops all its changes, and a
// commit stages all of them. Private to apply; one thread.
//
// Every row is checked when it is read (docs/adr/0018). A row that cannot be parsed, or that is
// inconsistent with another row, gives kContradiction. All replicas have the same rows and so get
// the same error: the command, or the part of it that read the row, is refused, and the replica
// continues. Any other error comes from this node's store.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "meta/schema/date_map.h"
#include "meta/txn/staging.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

class Txn {
  public:
    struct Times {
        std::uint64_t stamp_ms = 0;
        std::uint64_t lock_ms = 0;  // the time by which object locks expire, plus dates.offset_ms()
        std::uint64_t clocks_ms = 0;  // the median of the voters' clocks; 0 if not known
        DateMap dates = {};
    };
    Txn(WriteBuffer& staging, base::LogIndex index, Times times)
        : staging_(staging), index_(index), times_(std::move(times)) {}
    Txn(const Txn&) = delete;
    Txn& operator=(const Txn&) = delete;

    [[nodiscard]] base::LogIndex index() const { return index_; }
    // The command's timestamp, which never goes back: for ordering and for ages. The other times
    // here are dates, which the operator can set back (date_map.h).
    [[nodiscard]] std::uint64_t stamp_ms() const { return times_.stamp_ms; }
    [[nodiscard]] const DateMap& dates() const { return times_.dates; }
    [[nodiscard]] std::uint64_t date_ms() const { return dates().date_of(stamp_ms()); }
    // Whether the command says what the nodes' clocks showed, as it does since format level 20.
    // Before that, clocks_ms() is the date.
    [[nodiscard]] bool knows_clocks() const { return times_.clocks_ms != 0; }
    [[nodiscard]] std::uint64_t clocks_ms() const {
        return knows_clocks() ? times_.clocks_ms : date_ms();
    }
    [[nodiscard]] std::uint64_t retention_start_ms() const {
        return retention_start(date_ms(), clocks_ms(), lock_ms());
    }
    // Lock time, by which object locks expire. It is never later than the date.
    [[nodiscard]] std::uint64_t lock_ms() const {
        return counts_lock_time() ? saturating_earlier_ms(times_.lock_ms, dates().offset_ms())
                                  : date_ms();
    }
    // Whether the cluster keeps lock time, as it does since format level 5.
    [[nodiscard]] bool counts_lock_time() const { return times_.lock_ms != 0; }
    void set_lock_ms(std::uint64_t lock_ms) { times_.lock_ms = lock_ms + dates().offset_ms(); }
    // Makes `to_ms` the present date. discard() does not undo it.
    void reset_dates(std::uint64_t to_ms, std::uint64_t feed_next) {
        const std::uint64_t kept_ms = std::min(lock_ms(), to_ms);
        times_.dates.add({stamp_ms(), stamp_ms() - to_ms, feed_next});
        if (counts_lock_time()) set_lock_ms(kept_ms);
    }

    [[nodiscard]] Result<std::optional<std::string>> get(const std::string& row) const;
    [[nodiscard]] Result<bool> exists(const std::string& row) const;
    // Returns nullopt if there is no such row. Fails with kContradiction if it does not parse.
    template <class Message>
    [[nodiscard]] Result<std::optional<Message>> load(const std::string& row) const {
        TRY_ASSIGN(const RowValue* const found, find(row));
        const RowValue& bytes = *found;
        if (!bytes) return std::nullopt;
        Message message;
        if (!message.ParseFromString(*bytes)) return contradiction(row);
        return message;
    }
    // Cheapest in the order of the rows.
    void put(std::string row, std::string value) {
        changes_.insert_or_assign(changes_.end(), std::move(row), std::move(value));
    }
    void put(std::string row, const google::protobuf::MessageLite& message);
    void erase(std::string row) { changes_[std::move(row)] = std::nullopt; }
    // Applies to the rows that existed before this command. Only for rows that are not part of the
    // checksum of the state.
    void erase_range(std::string from, std::string to);

    // Returns a new record for the change feed, to be filled in. It is kept or dropped with the
    // other changes.
    proto::FeedRecord& record(proto::FeedRecord::Kind kind);
    [[nodiscard]] bool has_records() const { return !records_.empty(); }
    // Returns the record that was made last. There must be one.
    proto::FeedRecord& last_record();
    std::vector<proto::FeedRecord> take_records() { return std::exchange(records_, {}); }
    // Notes that the command's RETENTION record is of a routine extension of a lock
    // (docs/adr/0142). The note is kept or dropped with the other changes.
    void note_routine_extension() { has_routine_extension_ = true; }
    [[nodiscard]] bool has_routine_extension() const { return has_routine_extension_; }

    // All rows as earlier commands (not this transaction) left them.
    [[nodiscard]] Result<std::shared_ptr<const kv::Snapshot>> rows_before() const;
    struct Row {
        std::string key;
        std::string value;
    };
    // Returns at most `limit` rows of rows_before() in [from, to).
    [[nodiscard]] Result<std::vector<Row>> scan(std::string_view from, std::string_view to,
                                                std::size_t limit) const;

    // Whether this replica maintains the checksum of the state, as it does if it knows format level
    // 2.
    [[nodiscard]] bool keeps_sum() const { return staging_.level() > kFirstLevel; }
    // How the changes alter the checksum of the state (state_sum.h).
    [[nodiscard]] Result<std::uint64_t> change_of_sum() const;
    // Whether the changed rows take more bytes than they did before the command.
    [[nodiscard]] Result<bool> grows() const;
    // Forgets every change so far: the command was refused.
    void discard();
    // Stages the changes in the WriteBuffer. Range erasures write through to the store.
    Result<void> commit();

    // Returns the kContradiction error for this row.
    static std::unexpected<Error> contradiction(std::string_view row);
    // Returns `count` + `more` - `less`, for a counter that is stored in `row`. kContradiction on
    // underflow or overflow.
    static Result<std::uint64_t> recount(std::string_view row, std::uint64_t count,
                                         std::uint64_t more, std::uint64_t less);
    // Records a contradiction that the command has skipped. It is counted even if the command is
    // refused.
    void record_contradiction(Error contradiction);
    struct SkippedContradictions {
        std::uint64_t count = 0;
        std::string last;
    };
    [[nodiscard]] const SkippedContradictions& contradictions() const { return contradictions_; }

    // Runs `change` as a nested transaction. If it meets a contradiction, only its changes are
    // dropped, and the command continues.
    template <class Change>  // Result<void>(Txn&)
    Result<void> attempt(Change change) {
        Txn part(this);
        const Result<void> done = change(part);
        if (!done && done.error().code != Code::kContradiction) return done;
        if (done) {
            part.join();
        } else {
            record_contradiction(done.error());
        }
        return {};
    }

  private:
    // A nested transaction. It sees the changes of `whole`, which stays unchanged until join().
    explicit Txn(Txn* whole)
        : staging_(whole->staging_), index_(whole->index_), times_(whole->times_), whole_(whole) {}
    void join();
    // Never null; valid until the next change or scan.
    [[nodiscard]] Result<const RowValue*> find(const std::string& row) const;
    // Like find(), but returns the row as it was before this command.
    [[nodiscard]] Result<const RowValue*> find_before(const std::string& row) const;
    Result<void> update_census();
    [[nodiscard]] bool was_scanned(std::string_view row) const;

    struct Range {
        std::string from;
        std::string to;
    };
    WriteBuffer& staging_;
    base::LogIndex index_;
    Times times_;
    Txn* whole_ = nullptr;
    Changes changes_;
    mutable Changes read_;                // by scans: they need not be looked up again
    mutable std::vector<Range> scanned_;  // what read_ lacks of these was not there
    std::vector<Range> ranges_;
    std::vector<proto::FeedRecord> records_;
    bool has_routine_extension_ = false;
    SkippedContradictions contradictions_;
};

}  // namespace hamster::meta
