#include "transfer/import/counters.h"

#include <algorithm>

namespace hamster::transfer {

namespace {

constexpr ImportCounter kImportCounters[] = {
    {"keys"},
    {"versions"},
    {"markers"},
    {"bytes"},
    {"new_versions"},
    {"new_bytes"},
    {"copied"},
    {"copied_bytes"},
    {"updated", "new tags or locks"},
    {"unchanged", "here already"},
    {"left_out", "left out", proto::Finding::LEFT_OUT, ImportCounter::Weight::kFault},
    {"locked", "with a lock"},
    {"equal"},
    {"equal_bytes"},
    {"missing", "missing", proto::Finding::MISSING, ImportCounter::Weight::kFault},
    {"different", "different", proto::Finding::DIFFERENT, ImportCounter::Weight::kFault},
    {"deleted_at_source", "deleted at source", proto::Finding::DELETED_AT_SOURCE},
    {"written_here", "written here", proto::Finding::WRITTEN_HERE},
    {"not_kept", "not kept", proto::Finding::NOT_KEPT, ImportCounter::Weight::kWarning},
    {"undecided", "to mend or accept", std::nullopt, ImportCounter::Weight::kFault},
    {"accepted", "accepted"},
    {"to_remove", "to remove", proto::Finding::TO_REMOVE, ImportCounter::Weight::kWarning},
    {"removed", "removed", proto::Finding::REMOVED},
};

const google::protobuf::FieldDescriptor* field_of_counter(const ImportCounter& counter) {
    return proto::ImportCounts::descriptor()->FindFieldByName(std::string(counter.name));
}

}  // namespace

std::uint64_t ImportCounter::in(const proto::ImportCounts& counts) const {
    return proto::ImportCounts::GetReflection()->GetUInt64(counts, field_of_counter(*this));
}

void ImportCounter::add(std::uint64_t more, proto::ImportCounts* counts) const {
    proto::ImportCounts::GetReflection()->SetUInt64(counts, field_of_counter(*this),
                                                    in(*counts) + more);
}

std::span<const ImportCounter> import_counters() { return kImportCounters; }

// It runs for each key, so it looks up no names.
void add_counts(const proto::ImportCounts& more, proto::ImportCounts* sum) {
    const auto* const schema = proto::ImportCounts::descriptor();
    const auto* const values = proto::ImportCounts::GetReflection();
    for (int i = 0; i < schema->field_count(); ++i) {
        const auto* const field = schema->field(i);
        const std::uint64_t added = values->GetUInt64(more, field);
        if (added > 0) values->SetUInt64(sum, field, values->GetUInt64(*sum, field) + added);
    }
}

bool has_faults(const proto::ImportCounts& counts) {
    return std::ranges::any_of(kImportCounters, [&counts](const ImportCounter& counter) {
        return counter.weight == ImportCounter::Weight::kFault && counter.in(counts) > 0;
    });
}

}  // namespace hamster::transfer
