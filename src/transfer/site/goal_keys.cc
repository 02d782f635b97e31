// The rules for access keys (see goal.h). A key is replicated if its user is.
#include <utility>

#include "transfer/site/description_check.h"
#include "transfer/site/description_text.h"
#include "transfer/site/goal.h"

namespace hamster::transfer {

namespace key_rules {
namespace {

using proto::Described;

constexpr std::string_view kOfOwnUser = "The user of this key is an admin of this site.";

// By the marks as they are stored: the rules for entities may have ended the doubt about the user.
// It goes on until its keys are the same too.
bool renews_doubt(Goal* goal, const std::string& user) {
    const proto::FollowedMark* const mark = found_in(goal->at.marks, user);
    if (mark == nullptr || goal->at.head.was_first() || !goal->follows(user)) return false;
    goal->marks.at(user).set_recovered_ms(mark->recovered_ms());
    return goal->doubts(user);
}

void deactivate(Goal* goal, const Described& here) {
    goal->description.keys.at(here.key().access_key_id()).mutable_key()->set_is_inactive(true);
}

bool has_consent(Goal* goal, const Described* here, const Described& wanted, std::string_view why) {
    std::string proposed = identity_text(&wanted, goal->at.wanted);
    if (here != nullptr && here->secret() != wanted.secret()) proposed += "\nwith another secret";
    return goal->has_consent(matter_of(wanted), why,
                             {identity_text(here, goal->at.here), std::move(proposed),
                              goal->at.digests.at(item_name(wanted))});
}

// The first site has no such key, or not with this user and this secret.
void revoke(Goal* goal, const Described& here) {
    const std::string& user = here.key().user_id();
    const Matter matter = matter_of(here).part("removal");
    const std::string now = identity_text(&here, goal->at.here);
    if (goal->keeps(user)) {
        if (here.key().is_inactive()) {
            return goal->note(matter,
                              "The first site does not have this key. It is inactive here.");
        }
        if (goal->adopts() || goal->has_consent(matter, kOfOwnUser, {now, "inactive"})) {
            deactivate(goal, here);
        }
    } else if (renews_doubt(goal, user) &&
               !goal->has_consent(matter, kWentBack, {now, "removed"})) {
        deactivate(goal, here);
    } else {
        goal->description.keys.erase(here.key().access_key_id());
    }
}

// The first site knows this key, so whoever controls that site is an admin here. A key that was
// created after the pairing has already had consent.
void ask_about_shared(Goal* goal, const Described& here) {
    if (here.key().is_inactive() || here.key().created_ms() > goal->at.site.paired_ms()) return;
    constexpr std::string_view kWhy =
        "The first site knows this key, and its user is an admin here. Accept to switch it off "
        "here. Refuse to keep it, and to trust the first site with it.";
    if (goal->has_consent(matter_of(here).part("shared secret"), kWhy,
                          {identity_text(&here, goal->at.here), "inactive"})) {
        deactivate(goal, here);
    }
}

void judge_present(Goal* goal, const Described& here) {
    const std::string& id = here.key().access_key_id();
    const std::string& user = here.key().user_id();
    if (!goal->follows(user) && !goal->keeps(user)) return;
    if (!goal->description.entities.contains(user)) {
        goal->description.keys.erase(id);
        return;
    }
    if (!goal->at.wanted.entities.contains(user)) return;  // it stays with its user
    const Described* const wanted = found_in(goal->at.wanted.keys, id);
    if (wanted == nullptr || wanted->key().user_id() != user || wanted->secret() != here.secret()) {
        return revoke(goal, here);
    }
    // The later time of deactivation applies without consent: it only ends sessions and presigned
    // URLs.
    if (goal->follows(user) && wanted->key().stopped_ms() > here.key().stopped_ms() &&
        flaw_of(*wanted).empty()) {
        goal->description.keys.at(id).mutable_key()->set_stopped_ms(wanted->key().stopped_ms());
    }
    const bool stops = wanted->key().is_inactive() || !flaw_of(*wanted).empty();
    if (stops && (goal->follows(user) || goal->adopts())) deactivate(goal, here);
    if (!stops && goal->keeps(user)) ask_about_shared(goal, here);
}

std::string obstacle_to(const Goal& goal, const Described* here, const Described& wanted) {
    const auto& is_root_key = goal.at.around.is_root_key;
    if (is_root_key && is_root_key(wanted.key().access_key_id())) {
        return "Root has this access key here. Give root or the user another one.";
    }
    if (here != nullptr && here->key().user_id() != wanted.key().user_id() &&
        !goal.follows(here->key().user_id())) {
        return "A user of this site's own has this access key. Revoke one of the two.";
    }
    return flaw_of(wanted);
}

void follow(Goal* goal, Described wanted) {
    const std::string id = wanted.key().access_key_id();
    const std::string user = wanted.key().user_id();
    const Described* const holder = found_in(goal->description.entities, user);
    if (holder == nullptr || entity_in(*holder).kind() != proto::Entity::USER ||
        !goal->at.wanted.entities.contains(user) || (!goal->follows(user) && !goal->keeps(user))) {
        return goal->note(matter_of(wanted), "Its user has not followed.");
    }
    const Described* const here = found_in(goal->description.keys, id);
    if (const std::string why = obstacle_to(*goal, here, wanted); !why.empty()) {
        return goal->conflict(matter_of(wanted), why);
    }
    if (goal->keeps(user)) goal->end_own_change(matter_of(wanted));  // each change waits anyway
    const bool keeps_own_change = goal->keeps_own_change(here, wanted);
    const bool is_old = goal->may_be_revoked(wanted.key().created_ms());
    if (here != nullptr) {
        wanted.mutable_key()->set_created_ms(here->key().created_ms());  // apply sets it
        wanted.mutable_key()->set_stopped_ms(here->key().stopped_ms());
        if (goal->follows(user) && here->key().is_inactive() && !wanted.key().is_inactive()) {
            wanted.mutable_key()->set_is_inactive(!goal->may_switch_on(*here));
        }
        if (goal->keeps(user) && here->key().is_inactive() && here->secret() == wanted.secret()) {
            return;
        }
        if (are_alike(*here, wanted)) return;
    }
    if (keeps_own_change) return;
    if (goal->keeps(user)) {
        if (!has_consent(goal, here, wanted, kOfOwnUser)) return;
    } else if (is_old && (here == nullptr || renews_doubt(goal, here->key().user_id()))) {
        if (!has_consent(goal, here, wanted, kWentBack)) return;
    }
    goal->description.keys[id] = std::move(wanted);
}

}  // namespace
}  // namespace key_rules

void follow_keys(Goal* goal) {
    for (const auto& [id, key] : goal->at.here.keys) key_rules::judge_present(goal, key);
    for (const auto& [id, key] : goal->at.wanted.keys) key_rules::follow(goal, key);
}

}  // namespace hamster::transfer
