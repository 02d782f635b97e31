// Reads the ACLs of the bucket and object that a request names, and says whether they grant a
// permission. An ACL that cannot be read grants nothing.
#pragma once

#include <string_view>

#include "meta/view/view.h"
#include "s3/auth/question.h"
#include "s3/front/request.h"

namespace hamster::s3 {

class StoredAcls {
  public:
    // Everything outlives it.
    struct About {
        const meta::View* view;
        const VerifiedRequest* request;
        const Question* question;
        base::BucketId bucket;
        bool ignores_public = true;
    };
    explicit StoredAcls(const About& about) : about_(about) {}

    // What cannot be read allows nothing. `permission` is what policies call it.
    [[nodiscard]] bool allow(std::string_view permission) const;

  private:
    [[nodiscard]] bool allows_in_bucket(proto::Acl::Permission needed) const;
    [[nodiscard]] bool allows_of_object(proto::Acl::Permission needed) const;
    [[nodiscard]] bool owns_replaced_object() const;
    [[nodiscard]] bool owns_named_upload() const;

    About about_;
};

}  // namespace hamster::s3
