// Steps through the versions of a bucket in listing order: keys ascending, the versions of a key
// newest first. The null version, whose row is the last of its key, is put where its time says.
// A row that cannot be read is a kContradiction; other errors are those of the store. Private to
// views and apply.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "kv/store.h"
#include "meta/schema/keyspace.h"
#include "meta/view/view.h"

namespace hamster::meta {

class VersionWalk {
  public:
    // `snapshot` outlives it. It sees no row behind the keys with `prefix`. `only_heads`: as in
    // ListQuery.
    VersionWalk(const kv::Snapshot& snapshot, const BucketId& bucket, std::string_view prefix = {},
                bool only_heads = false)
        : snapshot_(snapshot),
          bucket_(bucket),
          only_heads_(only_heads),
          it_(snapshot.iterate_below(
              after_prefix(versions_of_bucket(bucket) + escape_prefix(prefix)))) {}

    // The next entry in front of the row `end`; nullopt: there is none. Begins where rows() stands,
    // or where resume() went.
    Result<std::optional<VersionEntry>> next(std::string_view end);
    // Goes on inside `key`, behind its version `after`, which need not be there.
    Result<void> resume(const std::string& key, const VersionId& after);
    // The same behind a marker_of(), for readers who change the key between two pages: an entry is
    // the latest if nothing is left in front of it, and without the null version that the marker
    // names, the key begins anew.
    Result<void> resume_listing(const std::string& key, const VersionId& marker);

    // Goes on behind all versions of the key; empty: of the one where the walk stands.
    void skip_key(std::string_view key);

    // The steps of next(), for who leaves something out.
    kv::Iterator& rows() { return *it_; }
    [[nodiscard]] const std::string& key() const { return key_; }
    // The row's key is another one than that of the entry before.
    Result<bool> at_new_key();
    Result<void> enter_key();
    // The next entry of the key; nullopt when the row is one that was listed already.
    Result<std::optional<VersionEntry>> take();

  private:
    [[nodiscard]] bool parse(std::string_view row, std::string_view value,
                             proto::Version* version) const;
    Result<void> load_null();
    [[nodiscard]] bool null_is_newer_than(const VersionId& id) const {
        return null_ && null_->order() > id.view();
    }
    VersionEntry entry(proto::Version version);

    const kv::Snapshot& snapshot_;
    BucketId bucket_;
    bool only_heads_;
    std::unique_ptr<kv::Iterator> it_;
    bool in_key_ = false;
    std::string key_;
    VersionId row_id_;
    std::optional<proto::Version> null_;  // not listed yet
    bool null_listed_ = false;
    bool is_latest_ = false;  // of the next entry
};

}  // namespace hamster::meta
