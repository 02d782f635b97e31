#include "meta/transfer/changed_buckets.h"

#include <set>
#include <string>

#include "meta/buckets/bucket_rows.h"
#include "meta/schema/level.h"
#include "meta/schema/site_settings.h"
#include "meta/system/system_rows.h"

namespace hamster::meta {

namespace {

Result<std::set<std::string>> buckets_changed_by(const Txn& txn, const proto::Command& command) {
    const proto::NoteFollowing& note = command.note_following();
    std::set<std::string> names{command.create_bucket().name(), command.change_site().bucket()};
    for (const std::string& id :
         {command.delete_bucket().bucket_id(), command.put_bucket_setting().bucket_id(),
          command.set_versioning().bucket_id(), command.set_object_lock().bucket_id(),
          command.rest_lifecycle().bucket_id(), command.set_quota().bucket_id(),
          note.bucket_id()}) {
        const auto bucket = BucketId::from_bytes(id);
        if (!bucket) continue;
        TRY_ASSIGN(const auto rows, load_bucket(txn, *bucket));
        if (rows) names.insert(rows->bucket.name());
    }
    for (const auto* differences : {&note.differences(), &note.decisions()}) {
        for (const proto::Difference& one : *differences)
            names.emplace(bucket_in_subject(one.subject()));
    }
    return names;
}

}  // namespace

Result<void> note_changed_buckets(Txn& txn, const proto::Command& command, proto::Following* head) {
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level < kComparesInPartsFrom) return {};
    TRY_ASSIGN(const auto names, buckets_changed_by(txn, command));
    for (const std::string& name : names) note_changed_bucket(txn, name, head);
    return {};
}

void note_changed_bucket(Txn& txn, std::string_view name, proto::Following* head) {
    if (name.empty()) return;
    txn.put(changed_bucket_row(head->bucket_changes()), std::string(name));
    head->set_bucket_changes(head->bucket_changes() + 1);
}

}  // namespace hamster::meta
