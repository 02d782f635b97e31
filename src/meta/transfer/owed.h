// What replication owes: for each link, the versions that its remote lacks (docs/adr/0053). A row
// is written in the batch of the change, like its record in the feed. But it stays until the
// version has arrived or is gone, so no outage leaves a gap. Private to apply.
//
// Every Owed row has one Turn row, and is counted in its Link.
#pragma once

#include <string>

#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

// Of a bucket that has_replication. kContradiction: there are none.
Result<proto::Replication> load_replication(const Txn& txn, const BucketId& bucket);

// These four for buckets that has_replication. Rows that cannot be read keep nobody from writing.
Result<void> owe_new(Txn& txn, const BucketId& bucket, const std::string& key,
                     const proto::Version& version);
// Its tags or locks have changed. The caller puts the version.
Result<void> owe_change(Txn& txn, const BucketId& bucket, const std::string& key,
                        proto::Version* version);
// A change that only a second site is told of: of its ACL, or of a replica.
Result<void> owe_to_site(Txn& txn, const BucketId& bucket, const std::string& key,
                         const proto::Version& version);
// The version goes.
Result<void> forget_owed(Txn& txn, const BucketId& bucket, const std::string& key,
                         const proto::Version& version);

// These two for lifecycle rules, which wait.
Result<bool> is_still_owed(const Txn& txn, const BucketId& bucket, const std::string& key,
                           const proto::Version& version);
// Then it is not known yet what is owed.
Result<bool> is_being_swept(const Txn& txn, const BucketId& bucket,
                            const proto::BucketCounters& counters);

// The rows of one link. The caller puts the link.
class OwedRows {
  public:
    // Both outlive it.
    OwedRows(Txn* txn, proto::Link* link) : txn_(txn), link_(link) {}

    // The version is to be sent, or sent once more.
    Result<void> owe(const std::string& key, const proto::Version& version);
    // It takes the last turn in its lane.
    void put(const std::string& key, const std::string& place, proto::Owed owed);
    Result<void> erase(const std::string& key, const std::string& place, const proto::Owed& owed);

  private:
    Txn* txn_;
    proto::Link* link_;
};

}  // namespace hamster::meta
