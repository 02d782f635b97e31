// Applies one log entry to the rows. Apply is deterministic: the same entries give the same bytes
// in every replica, so it reads no clock, disk or random number. It is also total: no command and
// no row, whatever it holds, stops a replica (docs/adr/0018).
#pragma once

#include <functional>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/result.h"
#include "kv/store.h"
#include "meta/apply/staging.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

// The log entry that is applied; `term` and `chain` are 0 where there is no log.
struct EntryMark {
    base::LogIndex index;
    base::Term term;
    std::uint64_t chain;
    EntryMark(base::LogIndex i, base::Term t = {}, std::uint64_t c = 0)
        : index(i), term(t), chain(c) {}
};

// Applies one command, together with the applied index and the remembered answer: all of
// it is staged, or nothing. It takes effect with Staging::write(). A replayed request id changes
// nothing and returns the first answer.
// Rows that do not fit each other: CONTRADICTION, and only the count of such refusals changes. Of
// DropGarbage, SettleSlots and FillSlots the rest is done.
// Errors are those of this node's store (kIo, kNoSpace, kCorrupt): the replica must stop.
// Entries are applied in log order without gaps: the index is applied_index() + 1.
Result<proto::Answer> apply(Staging& staging, const EntryMark& mark, const proto::Command& command);

// The same for a log entry of any kind: a command, a change of who takes part, or one that does
// nothing. One whose payload cannot be read is a CONTRADICTION. `look` sees the command first.
// kUnsupported: it is of a level that this replica does not know. The replica must stop before it;
// the error says which release can go on. Nothing is staged then.
Result<proto::Answer> apply_entry(Staging& staging, const proto::Entry& entry,
                                  const std::function<void(proto::Command&)>& look = {});
// Whether this build has heard of the command.
bool is_known(const proto::Command& command);

// The bytes of a log entry's payload. kCorrupt when they are no command at all.
Result<proto::Command> decode_command(base::Bytes payload);

// How far the store has come; all zero in a new one.
Result<proto::Applied> applied(const kv::Store& store);
Result<proto::Applied> applied(const Staging& staging);
// The last applied index in the store; 0 in a new one.
Result<base::LogIndex> applied_index(const kv::Store& store);

}  // namespace hamster::meta
