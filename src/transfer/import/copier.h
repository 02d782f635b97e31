// Copies the versions of one bucket, and decides what a failure means: to wait, or to leave one
// version out. The loop of the context; calls may overlap.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "transfer/import/fetch.h"
#include "transfer/import/listed.h"
#include "transfer/import/tally.h"

namespace hamster::transfer {

class VersionCopier {
  public:
    // `run` outlives it.
    VersionCopier(ImportRun* run, const proto::ImportBucket& bucket, const base::BucketId& id,
                  const std::string& source_kind);
    VersionCopier(const VersionCopier&) = delete;
    VersionCopier& operator=(const VersionCopier&) = delete;

    // Of each version, until one is found that grants something.
    void read_acls() { place_.reads_acls = true; }
    // The tally means nothing if the run is over afterwards.
    runtime::Task<void> copy(const KeyChunk* chunk, ImportTally* tally);

  private:
    enum class Fate : std::uint8_t { kHere, kNotHere, kOverwritten };

    // The indexes of those that are here already, ascending.
    [[nodiscard]] std::vector<std::size_t> present_of(const KeyChunk& chunk) const;
    // Between two runs, a lifecycle rule here can expire a version that the source has overwritten.
    // Its marker is later than the new version, and would hide it.
    runtime::Task<void> remove_stale_expiry(const s3client::ListedVersion* newest);
    runtime::Task<Fate> copy_version(const s3client::ListedVersion* listed, proto::Foreign foreign,
                                     ImportTally* tally);
    // Its fate, if the source need not be asked. Resets `here` if that is to be replaced.
    std::optional<Fate> settle_here(const s3client::ListedVersion& listed,
                                    std::optional<proto::Version>* here, ImportTally* tally) const;
    // Names what it has at the source, and not here.
    void name_losses(const VersionFetch& fetch, const s3client::ListedVersion& listed,
                     ImportTally* tally);
    // So many of the newest versions are delete markers that fetching back leaves out.
    [[nodiscard]] std::size_t hiding_markers(const KeyChunk& chunk) const;
    // Why the version is to be left out; empty: it is tried again. `strikes`: how often in a row it
    // has failed while the source worked.
    runtime::Task<std::string> verdict_on(FetchFault fault, std::uint32_t* strikes);
    runtime::Task<bool> source_works();
    // The null version of the key as it is now. nullopt: there is none, or the run is over.
    runtime::Task<std::optional<s3client::ListedVersion>> list_again(std::string key);

    ImportRun* run_;
    base::BucketId id_;
    s3::Context s3_;
    s3::ops::Intake intake_;
    FetchPlace place_;
    std::optional<s3client::Call> proven_;  // about a version that could be read
    // By key, between its chunks: the name of the oldest version so far that is here. The last one
    // of a chunk may have gone at the source, or be left out.
    std::map<std::string, std::string> oldest_here_;
};

}  // namespace hamster::transfer
