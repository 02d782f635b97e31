#include "meta/view/slashed_keys.h"

#include "meta/schema/keyspace.h"

namespace hamster::meta {

Result<std::optional<std::string>> why_slash_cannot_be_dropped(const kv::Snapshot& rows) {
    const std::string table = table_prefix(Table::kBucketById);
    const auto bucket = rows.iterate_below(after_prefix(table));
    for (bucket->seek(table); bucket->valid(); bucket->next()) {
        const auto id = BucketId::from_bytes(bucket->key().substr(table.size()));
        if (!id) continue;
        for (const std::string& all : {versions_of_bucket(*id), uploads_of_bucket(*id)}) {
            const std::string slashed = all + escape_prefix("/");
            const auto row = rows.iterate_below(after_prefix(slashed));
            row->seek(slashed);
            TRY(row->status());
            if (!row->valid()) continue;
            return "the bucket " + std::string(bucket->value()) +
                   " has keys that begin with a slash, which no request could reach with "
                   "drop-first-slash. Move or delete them first, with their old versions, delete "
                   "markers and unfinished uploads";
        }
    }
    TRY(bucket->status());
    return std::nullopt;
}

}  // namespace hamster::meta
