// The rows of the objects, and those that count them: docs/formats/keyspace.md.
#include <filesystem>

#include "base/assert.h"
#include "base/hash.h"
#include "meta/counts/state_sum.h"
#include "meta/schema/keyspace.h"
#include "parts.h"
#include "tables.h"

namespace hamster::large_store {
namespace {

constexpr std::uint64_t kMetadataBytes = 80;  // on the disk for each object, roughly

template <class Message>
Message parsed(const Rows& rows, const std::string& key) {
    Message message;
    const bool is_there = rows.contains(key) && message.ParseFromString(rows.at(key));
    HAMSTER_ASSERT(is_there, message.GetTypeName());
    return message;
}

template <class Id>
Id id_from(std::string_view bytes) {
    const auto id = Id::from_bytes(bytes);
    HAMSTER_ASSERT(id.has_value(), bytes.size());
    return *id;
}

// All in which two objects differ.
struct Traits {
    std::uint64_t position = 0;
    base::BlobId blob;
    std::uint64_t stamp_ms = 0;
    base::VersionId order;
};

Traits traits_of(const Objects& objects, std::uint64_t number) {
    const std::uint64_t stamp_ms = objects.stamp_ms(number);
    return {kModels + number, objects.blob(number), stamp_ms,
            meta::commit_order_id(stamp_ms, {number + 1})};
}

// The rows that apply has written for the first object, to be given other traits.
class Model {
  public:
    explicit Model(const Rows& rows)
        : bucket_(id_from<base::BucketId>(
              parsed<proto::Bucket>(rows, meta::bucket_row(kBucket)).bucket_id())),
          version_(parsed<proto::Version>(rows, meta::version_row(bucket_, key_of(0), {}))),
          current_(parsed<proto::Current>(rows, meta::current_row(bucket_, key_of(0)))),
          blob_(parsed<proto::Blob>(rows, meta::blob_row(stored(rows, 0).blob))) {
        HAMSTER_ASSERT(blob_.hash() == base::xxh3_64(base::as_bytes(kBody)), blob_.size());
        HAMSTER_ASSERT(blob_.k() == 1 && blob_.m() == 0, blob_.k(), blob_.m());
    }

    [[nodiscard]] Traits stored(const Rows& rows, std::uint64_t position) const {
        const auto row =
            parsed<proto::Version>(rows, meta::version_row(bucket_, key_of(position), {}));
        HAMSTER_ASSERT(row.parts_size() == 1, row.parts_size());
        return {position, id_from<base::BlobId>(row.parts(0).blob_id()), row.modified_ms(),
                id_from<base::VersionId>(row.order())};
    }
    void version(const Traits& traits, Row* row) {
        version_.set_modified_ms(traits.stamp_ms);
        version_.mutable_order()->assign(traits.order.view());
        proto::Part* const part = version_.mutable_parts(0);
        part->mutable_blob_id()->assign(traits.blob.view());
        if (part->modified_ms() != 0) part->set_modified_ms(traits.stamp_ms);
        row->key = meta::version_row(bucket_, key_of(traits.position), {});
        version_.SerializeToString(&row->value);
    }
    void current(const Traits& traits, Row* row) {
        current_.set_modified_ms(traits.stamp_ms);
        row->key = meta::current_row(bucket_, key_of(traits.position));
        current_.SerializeToString(&row->value);
    }
    void blob(const Traits& traits, Row* row) {
        blob_.set_created_ms(traits.stamp_ms);
        row->key = meta::blob_row(traits.blob);
        blob_.SerializeToString(&row->value);
    }

  private:
    base::BucketId bucket_;
    proto::Version version_;
    proto::Current current_;
    proto::Blob blob_;
};

// Apply must have written of this object what the model makes of it, and no more.
void check_model(Model model, Rows rows, const Traits& traits) {
    for (const auto make : {&Model::version, &Model::current, &Model::blob}) {
        Row row;
        (model.*make)(traits, &row);
        HAMSTER_ASSERT(rows[row.key] == row.value, row.key.front());
        rows.erase(row.key);
    }
    for (const auto& [key, value] : rows) {
        const bool is_of_object =
            key.contains(key_of(traits.position)) || key.contains(traits.blob.view());
        HAMSTER_ASSERT(!is_of_object, key.front());
    }
}

template <class Message, class Change>
void change_table(Rows* rows, meta::Table table, Change change) {
    for (auto& [key, value] : *rows) {
        if (!key.starts_with(meta::table_prefix(table))) continue;
        auto message = parsed<Message>(*rows, key);
        change(message);
        value = message.SerializeAsString();
    }
}

void set_counts(Rows* rows, std::uint64_t all) {
    const auto count_objects = [all](auto& counts) {
        HAMSTER_ASSERT(counts.versions() == kModels, counts.versions());
        counts.set_objects(all);
        counts.set_versions(all);
        counts.set_bytes(all * kBody.size());
    };
    change_table<proto::BucketCounters>(rows, meta::Table::kBucketCounters, count_objects);
    change_table<proto::Usage>(rows, meta::Table::kOwnerUsage, count_objects);
    change_table<proto::BlobsHeld>(rows, meta::Table::kBlobsHeld,
                                   [all](auto& held) { held.set_blobs(all); });
    change_table<proto::GeometryCount>(rows, meta::Table::kGeometry, [all](auto& count) {
        count.set_blobs(all);
        count.set_bytes(all * kBody.size());
    });
}

// As if each of the `added` objects had been an entry of the log. `sum`: of their rows.
Rows with_progress(Rows rows, std::uint64_t added, std::uint64_t sum) {
    for (const auto& [key, value] : rows) {
        if (meta::is_counted(key)) sum += meta::sum_of_row(key, value);
    }
    auto applied = parsed<proto::Applied>(rows, meta::system_row("applied"));
    HAMSTER_ASSERT(meta::is_summed(applied), applied.index());
    applied.set_index(applied.index() + added);
    applied.mutable_own()->set_summed_index(applied.index());
    applied.mutable_own()->set_sum(sum);
    rows[meta::system_row("applied")] = applied.SerializeAsString();
    return rows;
}

// As after a snapshot: the next start empties the log, which does not lead to these rows.
void mark_installed(const std::string& dir) {
    const std::string line = "store installed";
    write_file(dir + "/meta/current",
               fmt::format("{}\n{:016x}\n", line, base::xxh3_64(base::as_bytes(line))));
    for (const char* const outdated : {"/checkpoints", "/cluster.witness", "/meta/footing"}) {
        std::filesystem::remove_all(dir + outdated);
    }
}

}  // namespace

Objects add_metadata(const std::string& dir, std::uint64_t count) {
    StorePlan plan;
    plan.path = dir + "/meta/store";
    Rows rows = read_store(plan.path);
    Model model(rows);
    const Traits second = model.stored(rows, 1);
    check_model(model, rows, second);
    set_counts(&rows, kModels + count);
    // The first start counts the blobs again.
    std::erase_if(
        rows, [](const auto& row) { return row.first.starts_with(meta::system_row("census/")); });
    const Objects objects(count, second.stamp_ms);
    plan.tables = {
        [=](std::uint64_t at, Row* row) mutable { model.version(traits_of(objects, at), row); },
        [=](std::uint64_t at, Row* row) mutable {
            model.blob(traits_of(objects, objects.number_at(at)), row);
        },
        [=](std::uint64_t at, Row* row) mutable { model.current(traits_of(objects, at), row); }};
    plan.places = count;
    plan.about_bytes = count * kMetadataBytes;
    plan.rest = [&](std::uint64_t sum) { return with_progress(rows, count, sum); };
    write_store(plan);
    mark_installed(dir);
    return objects;
}

}  // namespace hamster::large_store
