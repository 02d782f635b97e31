// Whether what a sender says of a version is newer than what it has said before. A request can be
// late, and a sender can go back to older metadata. Neither may undo a tag or a lock here. Pure.
#pragma once

#include <string>

#include "proto/records.pb.h"

namespace hamster::meta {

// Whether the same sender has read the version later, and has told of that already.
bool is_outdated(const proto::Version& here, const proto::Foreign& foreign);
// Whether the sender may have gone back to older metadata, and lower stamps, since it told of
// `here`.
bool is_of_other_timeline(const proto::Version& here, const proto::Foreign& foreign);

// False: the sender may have forgotten a change of it.
struct News {
    bool has_tags = true;
    bool has_hold = true;
    bool has_retention = true;  // about one that is shorter than here
};
News news_of(const proto::Version& here, const proto::Foreign& foreign);

// Remembers the sender and its dates. `retention`: the one that it has.
void note_news(const proto::Foreign& foreign, const proto::Retention& retention,
               proto::Version* here);

// Whether the sender went back to older metadata since it last told of the version.
bool has_recovered_since(const proto::Version& here, const proto::Foreign& foreign);

}  // namespace hamster::meta
