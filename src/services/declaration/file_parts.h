// Converts between the validated values of a declaration file (Value, in form.h) and the parts of a
// Declaration: buckets, their lists of rules, IAM entities and quotas. The functions named `*_in`
// and `*_at` read; `value_of*` and `put_*` write. They are the internals of file.h. No I/O.
#pragma once

#include "declaration/form.h"

namespace hamster::declaration::file_form {

DeclaredBucket bucket_in(const Value& value, Faults* faults);
Value value_of(const DeclaredBucket& bucket);

// `value` is a list of CORS, lifecycle, notification or replication rules, and is not empty. The
// result has passed through S3's parser.
proto::BucketSetting rules_in(const Value& value, proto::BucketSetting::SettingCase kind,
                              const std::string& bucket, Faults* faults);
Value value_of_replication(const proto::Replication& replication, const Form& form);

std::vector<DeclaredEntity> entities_in(const Value& file, Faults* faults);
void put_entities(const std::vector<DeclaredEntity>& entities, Value* file);

std::optional<proto::Quota> quota_at(const Value& value, std::string_view member);
void put_quota(Value* value, std::string_view member, const std::optional<proto::Quota>& quota);

// Returns the form of one entry in a top-level section of the file, such as "buckets".
inline const Form& form_in(std::string_view section) { return *form_of_file().at(section).item; }

}  // namespace hamster::declaration::file_form
