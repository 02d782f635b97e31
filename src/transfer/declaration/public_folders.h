// Folders of a bucket whose objects everybody may read. Each is one statement of its policy, the
// same that the console writes. Pure.
#pragma once

#include "base/result.h"
#include "proto/description.pb.h"
#include "transfer/declaration/declaration.h"

namespace hamster::transfer {

// It ends with a slash, and has nothing that a policy would take for a pattern.
bool is_public_folder(std::string_view text);

// Turns `public_folders` into a policy and a PublicAccess among `settings`. Where the bucket does
// not name these, the rest of them stays as in `now`. kInvalid: more would be public than it says.
Result<void> fold_public_folders(DeclaredBucket* bucket, const proto::DescribedBucket& now);

// The other way, as far as folding gives the same policy again.
void unfold_public_folders(DeclaredBucket* bucket);

}  // namespace hamster::transfer
