// Between the values of a file and the parts of a Declaration, in both directions. Pure.
#pragma once

#include "transfer/declaration/form.h"

namespace hamster::transfer::file_form {

DeclaredBucket bucket_in(const Value& value, Faults* faults);
Value value_of(const DeclaredBucket& bucket);

// `value` is the list of rules of this kind. They have passed through S3's parser.
proto::BucketSetting rules_in(const Value& value, proto::BucketSetting::SettingCase kind,
                              const std::string& bucket, Faults* faults);
Value value_of_rules(const proto::BucketSetting& setting, const Form& form);

std::vector<DeclaredEntity> entities_in(const Value& file, Faults* faults);
void put_entities(const std::vector<DeclaredEntity>& entities, Value* file);

std::optional<proto::Quota> quota_at(const Value& value, std::string_view member);
void put_quota(Value* value, std::string_view member, const std::optional<proto::Quota>& quota);

// Of each entry of a section of the file.
inline const Form& form_in(std::string_view section) { return *form_of_file().at(section).item; }

}  // namespace hamster::transfer::file_form
