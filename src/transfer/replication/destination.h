// The bucket of a remote, as a link sees it. There are two kinds: another Hamster keeps all of a
// version, and any other store makes its own ids and dates. The loop of the context; calls for
// different keys may overlap.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jobs/job.h"
#include "meta/view/links.h"
#include "s3client/client.h"
#include "transfer/context.h"
#include "transfer/seen_version.h"
#include "transfer/throttle.h"

namespace hamster::transfer {

// All of them outlive the destination.
struct LinkParts {
    const Context* context = nullptr;
    s3client::Client* client = nullptr;
    Throttle* throttle = nullptr;  // null in an admin operation, which sends nothing
    std::uint64_t link = 0;        // 0: there is none yet, and the remote is only checked
    base::BucketId bucket = {};
    std::string remote_bucket = {};
    const jobs::Job* job = nullptr;  // null like `throttle`
    std::string baton = {};          // its name; set by open_hamster(), if the remote takes one
};

// Is in the answer of a Hamster whose bucket does not take our replicas.
inline constexpr std::string_view kConsentHint = "hamster replication accept";
// The same of a second site.
inline constexpr std::string_view kSiteConsentHint = "hamster site consent";
// How refusals begin that hold up newer versions, at a store that orders them by their arrival.
inline constexpr std::string_view kKeyIsDisabled = "its key is disabled";
inline constexpr std::string_view kNotEncrypted = "the remote does not take it with encryption";
inline constexpr std::string_view kWaitsForOlder = "it waits for an older version of its key";

// One version to be sent, as it was read together with its Owed row.
struct Shipment {
    std::string key = {};
    proto::Version version = {};
    // The names of its nearest neighbours here that the link wants; empty: none.
    std::string older = {};
    std::string newer = {};
    std::string as_of = {};          // as in proto::Foreign
    bool may_be_there = false;       // it has a Copy, or an earlier attempt may have got through
    std::uint64_t recovered_ms = 0;  // as in proto::Foreign
    std::vector<std::string> below = {};  // likewise
    std::vector<std::string> above = {};  // likewise
    bool is_current = false;              // as in proto::FromSite
};
struct Arrival {
    std::string remote_version = {};  // as in proto::Copy
    std::string refusal = {};    // why this one version cannot arrive, for people; empty: it has
    std::uint64_t receipts = 0;  // as in proto::Link
};

struct Difference {
    enum class Kind : std::uint8_t {
        kMissing,    // the remote lacks a version that is wanted and not owed
        kDifferent,  // in ETag, size, date, order, metadata, tags or locks
        kOwed,       // it is on its way, or has failed
        kOnlyThere,  // it was deleted here, or written there: no fault
        kCovers,     // only there, and on top of what is current here: a fault
        kKept,       // the remote has a longer lock, or cannot hold something: no fault
        kLeftOut,    // it is missing or differs, and is not to be sent: no fault
        kUnchecked,  // it could not be compared
        kLostHere,   // its bytes cannot be read here
        kLostThere,
        kWider,            // the bucket there allows more
        kReplica,          // as kLeftOut, but nobody has chosen that: a fault
        kExpired,          // an older version, by a lifecycle rule there: no fault
        kNote,             // about the bucket: no fault
        kUncheckedBucket,  // in whole or in part: a fault, but no known difference
    };
    Kind kind = Kind::kMissing;
    std::string key = {};
    std::string version = {};  // as clients see it
    std::string text = {};     // empty: there is no difference
    bool is_mendable = false;  // if it is sent again, it is equal or counts as failed

    // These without key and version.
    static Difference of(const VersionComparison& found);
    static Difference missing();
    static Difference owed();
    static Difference only_there(bool covers);
    void leave_out(std::string_view why);
};

struct ComparedPage {
    std::uint64_t equal = 0;  // versions
    std::uint64_t equal_bytes = 0;
    std::vector<Difference> differences = {};
    std::string next = {};  // where it goes on, as text; empty: this is the end

    // `id`: as clients see it; empty: null.
    void add(Difference difference, const std::string& key, const std::string& id);
};

class Destination {
  public:
    virtual ~Destination() = default;
    [[nodiscard]] virtual bool is_hamster() const = 0;
    // It changes when the bucket is another one, or may have lost something.
    [[nodiscard]] virtual const std::string& epoch() const = 0;
    // When it was opened, it had lost something without knowing.
    [[nodiscard]] virtual bool went_back() const = 0;
    // The remote has the version afterwards, once, with its tags and locks. The versions of a key
    // are sent one after the other, the oldest first. A Failure is of the whole link, which waits
    // and connects again.
    virtual runtime::Task<s3client::Outcome<Arrival>> send(Shipment shipment) = 0;
    // Both sides, for some seconds at most. `after`: the `next` of the page before.
    virtual runtime::Task<s3client::Outcome<ComparedPage>> compare(std::string after) = 0;
};

// Asks the remote what it is, and whether its bucket can take versions. The Failure says what to
// do. destination.cc
runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> open_destination(LinkParts parts);
// Its two halves. The first answers null if the remote is no Hamster.
runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> open_hamster(LinkParts parts);
runtime::Task<s3client::Outcome<std::unique_ptr<Destination>>> open_other_store(LinkParts parts);

}  // namespace hamster::transfer
