#include "meta/view/usage.h"

#include <algorithm>
#include <utility>

#include "meta/view/view_rows.h"

namespace hamster::meta {

namespace {

template <class Message>
Result<Message> row_or_empty(const View& view, const std::string& row) {
    TRY_ASSIGN(auto message, load<Message>(view.rows(), row));
    return std::move(message).value_or(Message());
}

bool parse_into(google::protobuf::MessageLite* message, std::string_view value) {
    return message->ParseFromArray(value.data(), static_cast<int>(value.size()));
}

Result<QuotaEntry> quota_entry(const View& view, std::string_view row, std::string_view value) {
    QuotaEntry entry;
    entry.place = row.substr(1);
    const std::string_view id = row.substr(std::min<std::size_t>(row.size(), 2));
    const auto bucket = BucketId::from_bytes(id);
    const auto user = UserId::from_bytes(id);
    if (!bucket || !user || !parse_into(&entry.quota, value)) return corrupt_view_row(row);
    if (row == quota_row(*bucket)) {
        TRY_ASSIGN(const proto::BucketCounters counters, view.counters(*bucket));
        TRY_ASSIGN(entry.name, name_of_bucket(view, *bucket));
        entry.used = amount_of(usage_of(counters));
        return entry;
    }
    TRY_ASSIGN(const proto::Usage usage, usage_of_owner(view, *user));
    TRY_ASSIGN(entry.name, name_of_owner(view, *user));
    entry.of = QuotaOf::kUser;
    entry.used = amount_of(usage);
    return entry;
}

}  // namespace

Result<proto::Usage> usage_of_owner(const View& view, const UserId& owner) {
    return row_or_empty<proto::Usage>(view, owner_usage_row(owner));
}

Result<std::vector<OwnerUsage>> usage_of_owners(const View& view, std::optional<UserId> after,
                                                std::size_t limit) {
    const std::string table = table_prefix(Table::kOwnerUsage);
    std::vector<OwnerUsage> out;
    TRY(each(view.rows(), after ? owner_usage_row(*after) + '\0' : table, after_prefix(table),
             limit, [&out](std::string_view row, std::string_view value) -> Result<void> {
                 const auto owner = UserId::from_bytes(row.substr(1));
                 proto::Usage usage;
                 if (!owner || !parse_into(&usage, value)) return corrupt_view_row(row);
                 out.push_back({*owner, std::move(usage)});
                 return {};
             }));
    return out;
}

Result<void> visit_usage(const View& view,
                         const std::function<void(const BucketId&, const proto::Usage&)>& visit) {
    const std::string table = table_prefix(Table::kBucketCounters);
    proto::BucketCounters counters;
    return each(view.rows(), table, after_prefix(table), SIZE_MAX,
                [&](std::string_view row, std::string_view value) -> Result<void> {
                    const auto bucket = BucketId::from_bytes(row.substr(1));
                    if (!bucket || !parse_into(&counters, value)) return corrupt_view_row(row);
                    visit(*bucket, usage_of(counters));
                    return {};
                });
}

Result<proto::UsageProgress> usage_progress(const View& view) {
    return row_or_empty<proto::UsageProgress>(view, system_row("usage"));
}

Result<bool> is_usage_due(const View& view, std::uint64_t lock_ms) {
    TRY_ASSIGN(const proto::UsageProgress progress, usage_progress(view));
    if (progress.stage() != proto::UsageProgress::DONE) return true;
    const std::string table = table_prefix(Table::kLockedBytes);
    const auto it = view.rows().iterate_below(after_prefix(table));
    it->seek(std::max(table, progress.unlocked_to() + '\0'));
    TRY(it->status());
    return it->valid() && it->key() < locked_bytes_row(lock_ms / kLockHourMs + 1, BucketId{});
}

Result<proto::Quota> quota_of(const View& view, const BucketId& bucket) {
    return row_or_empty<proto::Quota>(view, quota_row(bucket));
}

Result<proto::Quota> quota_of(const View& view, const UserId& user) {
    return row_or_empty<proto::Quota>(view, quota_row(user));
}

Result<bool> has_any_quota(const View& view) {
    const std::string table = table_prefix(Table::kQuota);
    const auto it = view.rows().iterate_below(after_prefix(table));
    it->seek(table);
    TRY(it->status());
    return it->valid();
}

Result<std::vector<QuotaEntry>> list_quotas(const View& view, std::string_view after,
                                            std::size_t limit) {
    const std::string table = table_prefix(Table::kQuota);
    std::vector<QuotaEntry> out;
    TRY(each(view.rows(), table + std::string(after) + '\0', after_prefix(table), limit,
             [&](std::string_view row, std::string_view value) -> Result<void> {
                 TRY_ASSIGN(QuotaEntry entry, quota_entry(view, row, value));
                 out.push_back(std::move(entry));
                 return {};
             }));
    return out;
}

Result<std::string> name_of_bucket(const View& view, const BucketId& bucket) {
    TRY_ASSIGN(auto name, view.rows().get(bucket_id_row(bucket)));
    if (!name) return corrupt_view_row(bucket_id_row(bucket));
    return std::move(*name);
}

Result<std::string> name_of_owner(const View& view, const UserId& owner) {
    if (owner.is_zero()) return std::string("root");
    TRY_ASSIGN(const auto user, view.user(owner));
    return user ? user->name() : owner.hex();
}

}  // namespace hamster::meta
