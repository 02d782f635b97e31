// Files that are stored with a Content-Encoding. A file on a disk has no such header. So what is
// saved is unpacked, or else has the ending that says how it is packed.
#pragma once

#include <string>

#include "console/ops/deputy.h"

namespace hamster::console {

struct SavedFile {
    s3::Reply reply;          // of GetObject. Its stream and length are of what is to be saved
    std::string ending = {};  // to add to the name
};
// A file is unpacked only after a first reading has shown that all of it can be. So a damaged or
// wrongly labelled one is saved as it is stored. `deputy` outlives the task.
runtime::Task<s3::S3Result<SavedFile>> open_for_saving(Deputy* deputy, S3Request request);

// ?bucket, key and version: the file as above. With ?shown_as=TYPE and etag it is for a preview,
// and the browser unpacks as much as it needs.
runtime::Task<iam::Outcome<s3::Reply>> download_unpacked(Call* call);

}  // namespace hamster::console
