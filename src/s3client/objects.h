// What another store says about one version. The loop of the client.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crypto/digest.h"
#include "s3client/client.h"

namespace hamster::s3client {

struct VersionName {
    std::string bucket = {};
    std::string key = {};
    std::string id = {};  // as in ?versionId=, so it may be "null"; empty: none is sent
};
// A GET or HEAD of it that asks for its checksum. More can be added.
Call call_for(std::string method, const VersionName& name);

struct Described {
    // Has size, modified_ms, etag, checksum, headers without tags, retention, legal_hold, and kind
    // and key_id of encryption. The size is that of the whole, also if a part or range was asked
    // for.
    proto::Version version = {};
    std::uint32_t tags = 0;    // how many it has, if the store says that
    std::uint32_t parts = 0;   // if a part was asked for; 0: the store does not say
    std::uint64_t offset = 0;  // these two of the body of this answer
    std::uint64_t length = 0;
    std::vector<std::string> not_kept = {};  // for people: what has no counterpart here
    bool has_event_hold = false;  // AWS moves the end of its retention on until that is released
    struct Digest {
        crypto::DigestKind kind = crypto::DigestKind::kMd5;
        std::string value = {};
    };
    std::vector<Digest> more_digests = {};  // of the whole, besides its ETag and its checksum
};
// Of the answer to such a call. A lock that cannot be read is a Failure. Pure.
Outcome<Described> described_in(const http::Head& head);

// Whether the key pair is denied "tagging", "retention" or "legal-hold" of this version. A store
// then leaves them out of its answer to GET and HEAD, and does not say so. A Failure may pass.
runtime::Task<Outcome<bool>> is_hidden(Client* client, VersionName name, std::string subresource);

// The same for "retention" or "legal-hold". What the store shows is put into `version`.
runtime::Task<Outcome<bool>> ask_for_lock(Client* client, VersionName name, std::string subresource,
                                          proto::Version* version);

// None if the store has no tags.
runtime::Task<Outcome<std::vector<proto::Pair>>> tags_of(Client* client, VersionName name);

}  // namespace hamster::s3client
