// Computes the configuration that a second site (the read-only replica) should have, from its
// current one and the one that the first site (which takes the writes) has sent. Each difference is
// applied, or waits for the operator's consent, or is only reported as a conflict or a note. The
// first site may be compromised, so nothing in `wanted` is trusted. No I/O, but new buckets get
// random ids.
//
// An item "follows" if it is replicated from the first site. It is "kept" if it stays under this
// site's control, for example because local administrators need it. The rules are in
// docs/reference/consent.md, and their reasons in docs/adr/0068.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "transfer/site/description.h"
#include "transfer/site/harmless.h"

namespace hamster::transfer {

// The inputs that come from the node rather than from the metadata.
struct Surroundings {
    std::uint64_t now_ms = 0;
    std::string region;
    std::uint64_t lifecycle_day_ms = 0;
    std::function<bool(const std::string&)> is_root_key;  // may be empty
    std::function<std::string()> new_bucket_id;
};

// All inputs of the rules. `here` is this site's configuration, and `wanted` that of the first
// site.
struct Situation {
    Surroundings around;
    proto::Site site;
    proto::Following head;
    Description here;
    Description wanted;
    std::map<std::string, std::string> digests;        // of the items of `wanted`, by their names
    std::map<std::string, std::string> unread;         // items that are not in `wanted`, and why
    std::map<std::string, proto::FollowedMark> marks;  // by id
    std::map<std::string, proto::Difference> differences;  // by subject
    // The buckets that this pass does not compare. Both descriptions lack their settings, so these
    // buckets and their differences stay unchanged.
    std::set<std::string> resting;
};

inline constexpr std::string_view kLengthsBetray =
    "Encrypted objects would be compressed, so their lengths would tell of their content.";

// What a difference is about: an item, or the part `what` of it.
struct Matter {
    std::string item;
    std::string kind;
    std::string name;
    std::string what = {};

    [[nodiscard]] std::string subject() const { return item + " " + what; }
    [[nodiscard]] Matter part(std::string which) const {
        return {item, kind, name, std::move(which)};
    }
};
Matter matter_of(const proto::Described& entity_or_key);
inline Matter matter_of_bucket(const std::string& name) {
    return {bucket_item_name(name), "bucket", name};
}

// A change as the operator sees it. A decision is valid only while all three fields stay the same.
struct Proposal {
    std::string now = {};
    std::string proposed = {};
    std::string exact = {};  // what the texts may leave out
};

// The target configuration and the remaining differences, with the helpers that the rules share.
class Goal {
  public:
    // Applies all rules. `situation` outlives it.
    explicit Goal(const Situation* situation);

    const Situation& at;
    Description description;
    std::map<std::string, proto::FollowedMark> marks;
    std::map<std::string, proto::Difference> differences;
    proto::FollowedState state;  // without `revision`, `sum` and the counts of differences

    // Records a difference that needs consent. Returns whether the operator has accepted exactly
    // this proposal.
    bool has_consent(const Matter& matter, std::string_view why, const Proposal& proposal);
    void conflict(const Matter& matter, std::string_view why, const Proposal& proposal = {});
    void note(const Matter& matter, std::string_view why);

    // Whether this is the pairing's first pass, which decides what both sites have in common.
    [[nodiscard]] bool adopts() const { return at.head.state().pairing() != at.site.pairing(); }
    proto::FollowedMark& mark(const std::string& id, bool is_kept);
    [[nodiscard]] bool follows(const std::string& id) const;
    [[nodiscard]] bool keeps(const std::string& id) const;

    // The users, roles and providers of this site that the first site does not have.
    [[nodiscard]] OwnPrincipals own_principals() const;

    // Whether the first site was recovered from older metadata since this item was last equal at
    // both sites. Its version of the item may then undo a revocation.
    [[nodiscard]] bool doubts(const std::string& id) const;
    // Whether an item that this site lacks is so old that it may have been revoked, and brought
    // back by a recovery of the first site.
    [[nodiscard]] bool may_be_revoked(std::uint64_t created_ms) const;
    void end_doubt(const std::string& id);
    // Whether to enable a user or key that is disabled here and enabled at the first site.
    bool may_switch_on(const proto::Described& here);

    // Whether this site changed the item while it was the first site, and the other site may not
    // have received that change.
    [[nodiscard]] bool has_own_change(const Matter& matter) const;
    void end_own_change(const Matter& matter);
    // Whether such a change requires that the entity or key stays as it is. `here` is null if this
    // site does not have it.
    bool keeps_own_change(const proto::Described* here, const proto::Described& wanted);

  private:
    const proto::Difference& add(proto::Difference::Sort sort, const Matter& matter,
                                 std::string_view why, const Proposal& proposal);
};

inline constexpr std::string_view kWentBack =
    "The first site has gone back to older metadata. This may undo a later change.";
inline constexpr std::string_view kUndoesOwnChange =
    "This may undo a change that was made here before the other site took over. To keep that "
    "change, make it at the first site too.";

// The rules, in their order. Each has a file goal_*.cc.
void adopt_shared(Goal* goal);
void find_own_changes(Goal* goal);
void follow_cluster(Goal* goal);
void follow_entities(Goal* goal);
void follow_buckets(Goal* goal);
void follow_removals(Goal* goal);
void follow_keys(Goal* goal);
void stop_wider_ones(Goal* goal);

}  // namespace hamster::transfer
