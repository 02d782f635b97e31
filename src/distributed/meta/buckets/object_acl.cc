#include "meta/buckets/object_acl.h"

#include <cstddef>
#include <optional>

#include "meta/buckets/key_versions.h"
#include "meta/schema/limits.h"
#include "meta/view/feed_values.h"

namespace hamster::meta {

CommandResult apply_put_object_acl(Txn& txn, const proto::PutObjectAcl& command) {
    if (static_cast<std::size_t>(command.acl().grants_size()) > kMaxGrants) {
        return refuse(proto::Answer::INVALID_REQUEST, "too many grants");
    }
    const auto change = [&](const proto::BucketCounters&, proto::Version& version) {
        *version.mutable_acl() = command.acl();
        return std::optional<proto::Answer>();
    };
    TRY_ASSIGN(auto answer, change_version(txn, version_named_by(command),
                                           proto::FeedRecord::OBJECT_ACL, change));
    if (answer.status() == proto::Answer::OK) txn.last_record().set_value(text_of(command.acl()));
    return answer;
}

}  // namespace hamster::meta
