#include "meta/txn/txn.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "base/assert.h"
#include "base/encoding.h"
#include "kv/cold_reads.h"
#include "meta/counts/census_rows.h"
#include "meta/counts/state_sum.h"
#include "meta/schema/contradiction.h"
#include "meta/schema/keyspace.h"
#include "meta/view/blob_walk.h"

namespace hamster::meta {

namespace {
// The most scanned rows that are cached, so that change_of_sum() need not look them up one by one.
// It is more than the rows of the shard placement table.
constexpr std::size_t kMostRemembered = 8192;
constexpr std::size_t kMostScansRemembered = 16;  // each changed row is compared with all of them
}  // namespace

Result<const RowValue*> Txn::find(const std::string& row) const {
    HAMSTER_ASSERT(!row.empty());
    if (const auto change = changes_.find(row); change != changes_.end()) return &change->second;
    return whole_ != nullptr ? whole_->find(row) : find_before(row);
}

Result<const RowValue*> Txn::find_before(const std::string& row) const {
    static const RowValue kNoRow;
    if (const auto known = read_.find(row); known != read_.end()) return &known->second;
    return was_scanned(row) ? &kNoRow : staging_.find(row);
}

Result<std::optional<std::string>> Txn::get(const std::string& row) const {
    TRY_ASSIGN(const RowValue* const value, find(row));
    return *value;
}

Result<bool> Txn::exists(const std::string& row) const {
    TRY_ASSIGN(const RowValue* const value, find(row));
    return value->has_value();
}

void Txn::put(std::string row, const google::protobuf::MessageLite& message) {
    std::string value;
    const bool serialised = message.SerializeToString(&value);
    HAMSTER_ASSERT(serialised);
    put(std::move(row), std::move(value));
}

void Txn::erase_range(std::string from, std::string to) {
    HAMSTER_ASSERT(from < to && !is_counted(from));
    // TableCheck would not notice a range erasure that reaches into another table.
    HAMSTER_ASSERT(to <= after_prefix(from.substr(0, 1)));
    ranges_.push_back({std::move(from), std::move(to)});
}

proto::FeedRecord& Txn::record(proto::FeedRecord::Kind kind) {
    proto::FeedRecord& record = records_.emplace_back();
    record.set_kind(kind);
    return record;
}

proto::FeedRecord& Txn::last_record() {
    HAMSTER_ASSERT(!records_.empty());
    return records_.back();
}

Result<std::shared_ptr<const kv::Snapshot>> Txn::rows_before() const { return staging_.snapshot(); }

Result<std::vector<Txn::Row>> Txn::scan(std::string_view from, std::string_view to,
                                        std::size_t limit) const {
    std::vector<Row> rows;
    if (from >= to) return rows;  // `from` may be a cursor from a stored row, and so invalid
    TRY_ASSIGN(const auto snapshot, rows_before());
    const auto it = snapshot->iterate_below(to);
    auto behind = read_.lower_bound(from);  // an insertion hint: the rows come in order
    for (it->seek(from); it->valid() && rows.size() < limit; it->next()) {
        const Row& row = rows.emplace_back(std::string(it->key()), std::string(it->value()));
        if (read_.size() >= kMostRemembered) continue;
        behind = std::next(read_.try_emplace(behind, row.key, row.value));
    }
    TRY(it->status());
    if (!it->valid() && read_.size() < kMostRemembered && scanned_.size() < kMostScansRemembered) {
        scanned_.push_back({std::string(from), std::string(to)});
    }
    return rows;
}

bool Txn::was_scanned(std::string_view row) const {
    return std::ranges::any_of(
        scanned_, [row](const Range& range) { return range.from <= row && row < range.to; });
}

Result<std::uint64_t> Txn::change_of_sum() const {
    std::uint64_t change = 0;
    for (const auto& [row, value] : changes_) {
        if (!is_counted(row)) continue;
        TRY_ASSIGN(const RowValue* const found, find_before(row));
        const RowValue& before = *found;
        if (before) change -= sum_of_row(row, *before);
        if (value) change += sum_of_row(row, *value);
    }
    return change;
}

Result<bool> Txn::grows() const {
    std::uint64_t more = 0;
    std::uint64_t less = 0;
    for (const auto& [row, value] : changes_) {
        TRY_ASSIGN(const RowValue* const found, find_before(row));
        const RowValue& before = *found;
        if (before) less += row.size() + before->size();
        if (value) more += row.size() + value->size();
    }
    return more > less;
}

void Txn::discard() {
    changes_.clear();
    ranges_.clear();
    records_.clear();
    has_routine_extension_ = false;
}

void Txn::join() {
    HAMSTER_ASSERT(whole_ != nullptr && ranges_.empty());
    for (auto& [row, value] : changes_) {
        whole_->changes_.insert_or_assign(row, std::move(value));
    }
    changes_.clear();
    std::ranges::move(take_records(), std::back_inserter(whole_->records_));
    whole_->has_routine_extension_ |= has_routine_extension_;
    if (contradictions_.count == 0) return;
    whole_->contradictions_.count += contradictions_.count;
    whole_->contradictions_.last = std::move(contradictions_.last);
}

// Derives the changes of the blob census (the counts of stored bodies in each placement group, or
// "partition") from the changed blob rows, so that no command can forget to update it.
Result<void> Txn::update_census() {
    constexpr char kTable = static_cast<char>(Table::kBlob);
    CountChanges changed;
    auto change = changes_.lower_bound(std::string_view(&kTable, 1));
    for (; change != changes_.end() && change->first.front() == kTable; ++change) {
        const auto& [row, after] = *change;
        TRY_ASSIGN(const RowValue* const before, find_before(row));
        if (const auto id = blob_of_row(row))
            count_change(*id, *before, after, &changed[base::partition_of(*id)]);
    }
    for (const auto& [partition, counts] : changed) {
        if (counts.empty()) continue;
        std::string row = census_row(partition);
        TRY_ASSIGN(const RowValue* const saved, staging_.find(row));
        if (!*saved) continue;
        RowValue& renewed = changes_[std::move(row)];
        auto sum = decode_counts(**saved);
        if (!sum) continue;  // `renewed` stays empty, which erases the row
        for (const BlobCount& count : counts) add_count(count, &*sum);
        renewed = encode_counts(*sum);
    }
    // This is the last point at which the command can be dropped and applied again after a read
    // that would have blocked on the disk.
    TRY(kv::NonBlockingReads::end());
    staging_.record_counts(std::move(changed));
    return {};
}

Result<void> Txn::commit() {
    HAMSTER_ASSERT(whole_ == nullptr && records_.empty());  // the feed has taken every record
    TRY(update_census());
    if (ranges_.empty()) {
        staging_.take(std::move(changes_));
        return {};
    }
    // The write buffer cannot hold a range deletion. So the earlier commands are written first, and
    // this one goes to the store as a batch of its own.
    TRY(staging_.write());
    const auto batch = staging_.store().batch();
    for (const Range& range : ranges_) {
        batch->erase_range(range.from, range.to);
    }
    add_to(*batch, changes_);
    return staging_.store().write(*batch);
}

std::unexpected<Error> Txn::contradiction(std::string_view row) { return contradiction_in(row); }

Result<std::uint64_t> Txn::recount(std::string_view row, std::uint64_t count, std::uint64_t more,
                                   std::uint64_t less) {
    if (count < less || count - less > std::numeric_limits<std::uint64_t>::max() - more) {
        return contradiction(row);
    }
    return count - less + more;
}

void Txn::record_contradiction(Error contradiction) {
    HAMSTER_ASSERT(contradiction.code == Code::kContradiction);
    ++contradictions_.count;
    contradictions_.last = std::move(contradiction.context);
}

}  // namespace hamster::meta
