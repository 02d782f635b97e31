// Rewrites lifecycle rules in forms that MinIO accepts and AWS rejects into AWS's form, so that
// configurations written for MinIO keep working. parse_lifecycle() calls it on the XML tree before
// it validates the rules. No I/O. See docs/reference/minio-forms.md.
#pragma once

#include "s3/wire/xml.h"

namespace hamster::s3::ops {

// `root` is a <LifecycleConfiguration>. What has no clear meaning is left as it is, for
// parse_lifecycle() to reject.
void normalize_lifecycle(XmlElement* root);

}  // namespace hamster::s3::ops
