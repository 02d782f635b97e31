// What a second site wants to have, given what it has and what the first one says. Each difference
// is taken, waits for consent, or is named. It trusts nothing of `wanted`. Pure but for the ids of
// new buckets. The rules: docs/reference/consent.md. The reasons: docs/adr/0068.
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

// What the node adds to the rows.
struct Surroundings {
    std::uint64_t now_ms = 0;
    std::string region;
    std::uint64_t lifecycle_day_ms = 0;
    std::function<bool(const std::string&)> is_root_key;  // may be empty
    std::function<std::string()> new_bucket_id;
};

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
    // The names of the buckets that are not compared now. Both descriptions lack their settings, so
    // they and their differences stay as they are.
    std::set<std::string> resting;
};

inline constexpr std::string_view kLengthsBetray =
    "Encrypted objects would be compressed, so their lengths would tell of their content.";

// What a difference is about.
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

// A decision holds only while all three stay the same.
struct Proposal {
    std::string now = {};
    std::string proposed = {};
    std::string exact = {};  // what the texts may leave out
};

// The results, and what the rules share.
class Goal {
  public:
    // Applies all rules. `situation` outlives it.
    explicit Goal(const Situation* situation);

    const Situation& at;
    Description description;
    std::map<std::string, proto::FollowedMark> marks;
    std::map<std::string, proto::Difference> differences;
    proto::FollowedState state;  // without `revision`, `sum` and the counts of differences

    // Whether the operator has accepted just this.
    bool has_consent(const Matter& matter, std::string_view why, const Proposal& proposal);
    void conflict(const Matter& matter, std::string_view why, const Proposal& proposal = {});
    void note(const Matter& matter, std::string_view why);

    // This is the first description of the pairing.
    [[nodiscard]] bool adopts() const { return at.head.state().pairing() != at.site.pairing(); }
    proto::FollowedMark& mark(const std::string& id, bool is_kept);
    [[nodiscard]] bool follows(const std::string& id) const;
    [[nodiscard]] bool keeps(const std::string& id) const;

    // The users, roles and providers of this site that the first site does not have.
    [[nodiscard]] OwnPrincipals own_principals() const;

    // The first site has gone back to older metadata since this was the same at both.
    [[nodiscard]] bool doubts(const std::string& id) const;
    // Something that is not here, and was made then, may have been revoked since.
    [[nodiscard]] bool may_be_revoked(std::uint64_t created_ms) const;
    void end_doubt(const std::string& id);
    // A user or key that is off here, and on at the first site.
    bool may_switch_on(const proto::Described& here);

    // This site changed the item while it was the first, and that may not have arrived.
    [[nodiscard]] bool has_own_change(const Matter& matter) const;
    void end_own_change(const Matter& matter);
    // The entity or key must stay as it is `here`, because of such a change. Null: it is not here.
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
