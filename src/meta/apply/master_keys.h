// Master keys, which seal the keys of bodies. Each version of a master key counts the live bodies
// that need it, and is dropped only when there are none. Private to apply.
#pragma once

#include <optional>

#include "base/result.h"
#include "meta/apply/txn.h"
#include "proto/commands.pb.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// What keeps a new body from being sealed like this; nullopt: nothing.
Result<std::optional<proto::Answer>> judge_seal(const Txn& txn, const proto::Seal& seal);
// What keeps the new body of a client from being stored as it is: all are to be encrypted.
Result<std::optional<proto::Answer>> judge_unsealed(const Txn& txn, const proto::Blob& blob);
// A live body came or went that has this seal. The client's keys are not counted.
Result<void> count_seal(Txn& txn, const proto::Seal& seal, std::uint64_t more, std::uint64_t less);

}  // namespace hamster::meta
