// A ring buffer, stored in the metadata, of the buckets whose settings changed most recently. Both
// clusters of a site pairing keep it: the first site, which takes writes, and the second, its
// read-only replica. The jobs that compare the settings of the two read only these buckets instead
// of all (docs/formats/description.md#changed-buckets).
#pragma once

#include <string_view>

#include "meta/txn/txn.h"
#include "proto/transfer.pb.h"

namespace hamster::meta {

// Adds the buckets that `command` is about to change. Updates `head`, which the caller stores.
Result<void> note_changed_buckets(Txn& txn, const proto::Command& command, proto::Following* head);
// Adds one bucket; only at a format level that has the list. An empty name is ignored.
void note_changed_bucket(Txn& txn, std::string_view name, proto::Following* head);

}  // namespace hamster::meta
