// Lifecycle rules that MinIO takes and AWS refuses. Pure. See docs/reference/minio-forms.md.
#pragma once

#include "s3/wire/xml.h"

namespace hamster::s3::ops {

// Puts the rules of a <LifecycleConfiguration> into AWS's form. What has no clear meaning stays,
// for parse_lifecycle() to refuse.
void respell_lifecycle(XmlElement* root);

}  // namespace hamster::s3::ops
