// Judges what a version from another store says about itself, so that it can be stored and read
// back. What changes nothing about its content is adapted, with a note. The rest is refused. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "s3/ops/foreign/intake.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxForeignMetadataBytes = 8192;  // other stores allow more than S3

// Leaves only the fields that count. Answers the note, which may be empty.
S3Result<std::string> judge_foreign(ForeignVersion* version, bool comes_in_parts);
// Without a value it only names an algorithm.
S3Result<> check_foreign_checksum(const proto::Checksum& checksum);
// BadDigest if the checksums of the parts make another one. They need not have any.
S3Result<> check_checksum_of_parts(const proto::Checksum& whole,
                                   const std::vector<proto::Part>& parts);

bool has_same_tags(const proto::ObjectHeaders& a, const proto::ObjectHeaders& b);
// Of versions or uploads.
template <class A, class B>
bool has_same_locks(const A& a, const B& b) {
    return a.retention().mode() == b.retention().mode() &&
           a.retention().until_ms() == b.retention().until_ms() && a.legal_hold() == b.legal_hold();
}
void add_to_note(std::string* note, std::string_view more);

}  // namespace hamster::s3::ops
