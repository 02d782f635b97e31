// Finds and writes the owner of a bucket, version or upload as S3 shows it: an id and a display
// name. A deleted user keeps the id, but has no name.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "s3/wire/error.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

struct Owner {
    std::string id;    // hex of the user id
    std::string name;  // the user's; "root" for root
};

// Returns the effective owner of a version that `writer` stored: while a bucket has ACLs disabled,
// everything in it belongs to the bucket's owner. Pure.
const std::string& owner_in(const proto::Bucket& bucket, const std::string& writer);

// Looks up the owner for a stored user id of 16 bytes. A deleted user has no name.
S3Result<Owner> owner_named(const meta::View& view, std::string_view user_id);
// The owners of one listing: rows are many and owners few, so each is looked up once. The view
// outlives it.
class OwnerNames {
  public:
    explicit OwnerNames(const meta::View* view) : view_(view) {}
    // The pointer holds as long as this does.
    S3Result<const Owner*> find(const std::string& user_id);

  private:
    const meta::View* view_;
    std::map<std::string, Owner> known_;
};
// Writes the ID and DisplayName inside `element`, such as Owner or Initiator.
void write_owner(XmlWriter& xml, std::string_view element, const Owner& owner);

}  // namespace hamster::s3::ops
