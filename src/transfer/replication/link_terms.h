// What "equal" means for one link, whatever its remote is: by its rules, by the lifecycle rules of
// both sides, and by what the operator has accepted. docs/reference/replication.md. The loop of the
// context.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "proto/replica.pb.h"
#include "transfer/replication/accepted.h"
#include "transfer/replication/destination.h"

namespace hamster::transfer {

template <class T>
s3client::Outcome<T> outcome_here(Result<T> result) {
    if (!result) return std::unexpected(s3client::Failure{.message = result.error().context});
    return std::move(*result);
}

// What is above a version among those of its key here.
struct NewerVersions {
    std::uint64_t count = 0;
    std::uint64_t oldest_ms = 0;
};
struct RemoteExpiry {
    const proto::Lifecycle* rules = nullptr;
    NewerVersions newer = {};
    bool is_key_empty = false;  // the remote has no version of it
};

class LinkTerms {
  public:
    enum class For : std::uint8_t { kSending, kComparing };
    static s3client::Outcome<LinkTerms> read(const meta::View& view, const LinkParts& parts,
                                             For use);

    [[nodiscard]] const proto::Link& link() const { return link_; }
    [[nodiscard]] const proto::Replication& rules() const { return rules_; }
    [[nodiscard]] bool accepts(Acceptable what) const { return (accepted_ & bit_of(what)) != 0; }
    // A sentence that follows another one; empty for the link of a site.
    [[nodiscard]] std::string how_to_accept(Acceptable what) const;
    [[nodiscard]] bool wants(const std::string& key, const proto::Version& version) const;
    // People may expect it at the remote.
    [[nodiscard]] bool expects(const std::string& key, const proto::Version& version) const;
    // A recovery may have forgotten newer tags of it.
    [[nodiscard]] bool has_old_tags(const proto::Version& version) const;
    // The copy has a longer GOVERNANCE, which is to become COMPLIANCE. Nobody can undo that, so it
    // needs `-mend`.
    [[nodiscard]] bool hardens(const proto::Version& here, const proto::Version& there) const;

    // Gives a version here the encryption and the grants that count for clients.
    s3client::Outcome<> show_protection(const meta::View& view, proto::Version* version) const;
    // Without what is accepted, and retentions that have ended.
    [[nodiscard]] VersionComparison compare(SeenVersion original, SeenVersion copy) const;
    // With what to do.
    [[nodiscard]] Difference explain(const VersionComparison& found) const;
    // Of a version that the remote lacks.
    [[nodiscard]] Difference missing(const std::string& key, const proto::Version& version,
                                     const RemoteExpiry& expiry) const;
    // What a difference means, by whether the version is still to be sent, or never.
    [[nodiscard]] Difference weigh(Difference found, const std::string& key,
                                   const proto::Version& version, bool is_owed) const;
    // Whether it is a fault that the remote serves this object of a key that has no version here.
    [[nodiscard]] bool is_extra(const std::string& key, const proto::Version& there) const;
    void compare_access(const proto::OpenAccess& there, ComparedPage* page) const;

  private:
    [[nodiscard]] std::string_view why_left_out(const std::string& key,
                                                const proto::Version& version) const;
    [[nodiscard]] std::string advice_on(std::string_view property) const;

    proto::Link link_;
    proto::Replication rules_;
    std::uint32_t accepted_ = 0;
    std::uint64_t now_ms_ = 0;
    std::uint64_t recovered_to_ms_ = 0;
    // These three only for comparing.
    proto::Bucket bucket_;
    proto::Lifecycle lifecycle_;
    proto::OpenAccess open_;
};

// One for each; its text is empty if the bytes can be read here. `parts` outlives the call.
runtime::Task<s3client::Outcome<std::vector<Difference>>> check_bytes_here(
    const LinkParts* parts, std::vector<reconcile::VersionPlace> places);

// Awaits a page. The two sides are not read at one moment, so what clients have changed meanwhile
// counts as owed.
runtime::Task<s3client::Outcome<ComparedPage>> without_races(
    const LinkParts* parts, runtime::Task<s3client::Outcome<ComparedPage>> comparing);

}  // namespace hamster::transfer
