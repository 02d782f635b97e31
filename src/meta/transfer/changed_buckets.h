// The list of the buckets whose description has changed last, at both sites. With it, the jobs that
// compare the sites read only those (docs/formats/description.md#changed-buckets).
#pragma once

#include <string_view>

#include "meta/apply/apply_parts.h"
#include "proto/transfer.pb.h"

namespace hamster::meta {

// Before the command is applied. It changes `head`, which the caller stores.
Result<void> note_changed_buckets(Txn& txn, const proto::Command& command, proto::Following* head);
// The same for one bucket, at a level that has the list. An empty name is passed over.
void note_changed_bucket(Txn& txn, std::string_view name, proto::Following* head);

}  // namespace hamster::meta
