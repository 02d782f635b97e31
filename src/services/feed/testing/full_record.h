// A record in which every field is set, also one that is added later.
#pragma once

#include "proto/records.pb.h"

namespace hamster::feed::testing {

inline proto::FeedRecord full_record() {
    using Field = google::protobuf::FieldDescriptor;
    proto::FeedRecord record;
    const auto& fields = *proto::FeedRecord::GetReflection();
    for (int i = 0; i < proto::FeedRecord::descriptor()->field_count(); ++i) {
        const Field* const field = proto::FeedRecord::descriptor()->field(i);
        if (field->cpp_type() == Field::CPPTYPE_BOOL) {
            fields.SetBool(&record, field, true);
        } else if (field->cpp_type() == Field::CPPTYPE_ENUM) {
            fields.SetEnumValue(&record, field, 1);
        } else if (field->cpp_type() == Field::CPPTYPE_UINT64) {
            fields.SetUInt64(&record, field, 1000 + static_cast<std::uint64_t>(i));
        } else {
            fields.SetString(&record, field, std::string(16, static_cast<char>('A' + i)));
        }
    }
    return record;
}

}  // namespace hamster::feed::testing
