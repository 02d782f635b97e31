#include "declaration/apply/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/ascii_case.h"
#include "declaration/apply/difference.h"
#include "declaration/apply/ending.h"
#include "declaration/apply/grants.h"
#include "declaration/of_store.h"
#include "description/text.h"
#include "iam/privilege_escalation.h"
#include "meta/apply/dry_run.h"
#include "meta/schema/retention_limit.h"

namespace hamster::declaration {

namespace {

using proto::Entity;

template <class Declared>
Item item_of(std::string kind, std::string name, const Declared& one) {
    return {{std::move(kind), std::move(name)}, one.line, [&one](PlanContext& at) {
                return next_command(at, one);
            }};
}

// The new buckets whose default retention is longer than the file's own max-retention allows. The
// export of a store whose limit was lowered has such buckets.
Result<std::set<std::string>> new_buckets_beyond_limit(const PlanContext& at) {
    const std::uint64_t now_ms = at.node->metadata->date_now();
    std::set<std::string> names;
    for (const DeclaredBucket& one : at.declaration->buckets) {
        if (!one.lock || !meta::why_too_long(at.declaration->cluster.settings, *one.lock, now_ms))
            continue;
        TRY_ASSIGN(const auto stored, at.view.bucket(one.name));
        if (!stored) names.insert(one.name);
    }
    return names;
}

// A key is a resource of its own in a plan, although its grant is in the record of its user. A
// grant is anything in the file that gives access. The store records it, so that it can end (be
// revoked) when its line goes.
ResourceId thing_of(const proto::DeclaredGrants& record,
                    const proto::DeclaredGrants::Grant& grant) {
    if (grant.field() == granted::kKeys) return {"key", grant.value()};
    return {record.kind(), record.name()};
}

std::string text_of(const proto::DeclaredGrants& record,
                    const proto::DeclaredGrants::Grant& grant) {
    const std::string thing = "the " + thing_of(record, grant).text();
    if (grant.field() == granted::kKeys || grant.field() == granted::kItself) return thing;
    if (grant.field() == granted::kBucketPolicy) return "`public` or `policy` of " + thing;
    return fmt::format("`{}` of {}", grant.field(), thing);
}

// What ends comes first. So a key whose line has gone never gets its user's new rights.
std::vector<Item> with_endings(const GrantRecords& grants, std::vector<Item> named) {
    std::map<ResourceName, proto::DeclaredGrants> endings;
    for (const proto::DeclaredGrants& record : grants.endings()) {
        for (const auto& grant : record.grants()) {
            const ResourceId thing = thing_of(record, grant);
            const auto [place, is_new] =
                endings.try_emplace({thing.kind, thing.name}, only(record, grant));
            if (!is_new) *place->second.add_grants() = grant;
        }
    }
    for (Item& item : named) {
        auto found = endings.extract({item.thing.kind, item.thing.name});
        if (!found) continue;
        item.plan = [ending = std::move(found.mapped()),
                     rest = std::move(item.plan)](PlanContext& at) -> Next {
            TRY_ASSIGN(proto::Command command, next_ending(at, ending));
            if (command.body_case() == proto::Command::BODY_NOT_SET) return rest(at);
            return command;
        };
    }
    std::vector<Item> items;
    items.reserve(endings.size() + named.size());
    for (auto& [name, record] : endings) {
        items.push_back(
            {{name.first, name.second}, 0, [ending = std::move(record)](PlanContext& at) {
                 return next_ending(at, ending);
             }});
    }
    std::ranges::move(named, std::back_inserter(items));
    return items;
}

// Returns the resources in the order in which they are applied. Each comes after what it refers to.
// A key that is switched off comes before its user's new rights, and a new key when everything is
// ready for it.
Result<std::vector<Item>> items_of(const PlanContext& start) {
    const Declaration& all = *start.declaration;
    const meta::View& view = start.view;
    std::vector<Item> items;
    std::vector<Item> last;
    for (const auto& user : all.entities) {
        TRY_ASSIGN(const auto holder, view.user_by_name(user.entity.name()));
        for (const auto& key : user.keys) {
            (holder && key.is_inactive == true ? items : last)
                .push_back({{"key", key.access_key_id}, key.line, [&user, &key](PlanContext& at) {
                                return next_command(at, user.entity.name(), key);
                            }});
        }
    }
    items.push_back(item_of("settings", "", all.cluster));
    TRY_ASSIGN(const auto beyond_limit, new_buckets_beyond_limit(start));
    if (start.is_forced && !beyond_limit.empty()) {
        last.push_back(items.back());
        last.back().plan = [&all, beyond_limit](PlanContext& at) {
            at.may_pass_retention_limit = beyond_limit;
            return next_command(at, all.cluster);
        };
        items.back().plan = [&all](PlanContext& at) {
            at.defers_retention_limit = true;
            return next_command(at, all.cluster);
        };
    }
    for (const auto& one : all.master_keys) items.push_back(item_of("master-key", one.name, one));
    for (const auto& one : all.webhooks) items.push_back(item_of("webhook", one.name, one));
    for (const auto& one : all.remotes) items.push_back(item_of("remote", one.name, one));
    for (const auto& one : all.alerts) items.push_back(item_of("alert", one.name, one));
    for (const auto kind :
         {Entity::POLICY, Entity::GROUP, Entity::USER, Entity::ROLE, Entity::PROVIDER}) {
        for (const auto& one : all.entities) {
            if (one.entity.kind() != kind) continue;
            items.push_back(item_of(description::kind_word(one.entity), one.entity.name(), one));
        }
    }
    for (const auto& one : all.buckets) items.push_back(item_of("bucket", one.name, one));
    items.insert(items.end(), last.begin(), last.end());
    if (start.grants == nullptr) return items;
    return with_endings(*start.grants, std::move(items));
}

// A new user or role does not inherit what policies grant to a deleted one of its name.
Result<void> warn_of_old_grants(PlanContext& at, const proto::Command& command) {
    TRY_ASSIGN(const auto newcomer, at.new_principal_in(command));
    if (!newcomer) return {};
    TRY_ASSIGN(const auto grants, iam::find_stale_grants(at.view, *newcomer));
    for (const iam::StaleGrant& grant : grants) {
        at.warnings.insert(
            "it does not get the access that an earlier one of this name had to the " +
            grant.holder);
    }
    return {};
}

class Planner {
  public:
    explicit Planner(const PlanContext* start)
        : start_(start), rehearsal_(start->view, start->node->metadata->cluster_time_now_ms()) {}

    Result<Plan> plan(const std::string& source) && {
        TRY_ASSIGN(const auto items, items_of(*start_));
        TRY(rehearse_all(items));
        if (start_->grants != nullptr) {
            TRY(check_grants(*start_->grants));
        }
        if (!faults_.empty()) return std::unexpected(error_of_faults(source, std::move(faults_)));
        TRY(describe(items));
        return std::move(plan_);
    }

    Result<std::vector<DeclarationFault>> faults() && {
        TRY_ASSIGN(const auto items, items_of(*start_));
        TRY(rehearse_all(items));
        return std::move(faults_);
    }

  private:
    Result<void> rehearse_all(const std::vector<Item>& items) {
        for (const Item& item : items) {
            PlanContext at = attempt();
            const Result<void> done = rehearse(item, at);
            if (done) continue;
            if (done.error().code == Code::kIo) return std::unexpected(done.error());
            faults_.push_back({at.line, item.thing.text() + ": " + done.error().context});
            stand_in_for(item.thing);
        }
        check_roles();
        return {};
    }

    static Result<bool> is_in_force(const PlanContext& at, const proto::DeclaredGrants& grant) {
        const Next command = next_ending(at, grant);
        if (!command) return std::unexpected(command.error().as_error());
        return command->body_case() != proto::Command::BODY_NOT_SET;
    }

    // A field that the file gives is replaced as a whole, and that may take away the grant of
    // another declaration. Files without a name have always overridden each other in this way.
    Result<void> check_grants_of_others(const GrantRecords& grants) {
        std::map<std::string, std::uint32_t> lines;
        for (const Item& item : plan_.items) lines[item.thing.text()] = item.line;
        const PlanContext end = attempt();
        const bool may_override =
            start_->is_forced || start_->is_start || start_->declaration->name.empty();
        std::set<std::string> told;
        for (const proto::DeclaredGrants& record : grants.others()) {
            for (const auto& grant : record.grants()) {
                const auto line = lines.find(thing_of(record, grant).text());
                if (line == lines.end()) continue;
                TRY_ASSIGN(const bool was, is_in_force(*start_, only(record, grant)));
                TRY_ASSIGN(const bool stays, is_in_force(end, only(record, grant)));
                const std::string text = fmt::format(
                    "this takes away {}, which the declaration {} "
                    "gives",
                    text_of(record, grant), record.declaration());
                if (!was || stays || !told.insert(text).second) continue;
                if (may_override) {
                    plan_.answer.warnings.push_back(text);
                } else {
                    faults_.push_back({line->second, text + ". Change that one, or add -force"});
                }
            }
        }
        return {};
    }

    Result<void> check_grants(const GrantRecords& grants) {
        for (const proto::DeclaredGrants& record : grants.endings()) {
            for (const auto& grant : record.grants()) {
                TRY_ASSIGN(const bool ends, is_in_force(*start_, only(record, grant)));
                const std::string text = text_of(record, grant);
                if (ends && (plan_.ended.empty() || plan_.ended.back() != text))
                    plan_.ended.push_back(text);
            }
        }
        std::set<std::string> shared;
        const PlanContext end = attempt();
        for (const proto::DeclaredGrants& record : grants.shared()) {
            TRY_ASSIGN(const bool stays, is_in_force(end, record));
            if (!stays) continue;
            shared.insert(fmt::format("{} stays, because the declaration {} gives it too",
                                      text_of(record, record.grants(0)), record.declaration()));
        }
        std::ranges::copy(shared, std::back_inserter(plan_.answer.warnings));
        return check_grants_of_others(grants);
    }

    // Checks the quota of entities with a running count, because counting anew for each one would
    // read all the others again.
    Result<void> count_new_entity(const meta::View& view, const proto::Command& command) {
        const Entity& put = command.change_access().put();
        if (!command.change_access().has_put()) return {};
        TRY_ASSIGN(const auto stored, view.entity(put.kind(), put.name()));
        if (stored) return {};
        if (!counts_.contains(put.kind())) {
            TRY_ASSIGN(counts_[put.kind()], view.count_entities(put.kind()));
        }
        const auto fits = iam::check_entity_quota(put.kind(), counts_[put.kind()]++);
        if (!fits) return std::unexpected(fits.error().as_error());
        return {};
    }

    [[nodiscard]] PlanContext attempt() const {
        PlanContext at = *start_;
        at.view = rehearsal_.view();
        return at;
    }

    // Applies the commands of one resource to the simulated metadata (the "rehearsal"), until it
    // needs none.
    Result<void> rehearse(const Item& item, PlanContext& at) {
        for (int made = 0; made < kMostCommandsOfResource; ++made) {
            TRY_ASSIGN(proto::Command command, item.next(at));
            if (command.body_case() == proto::Command::BODY_NOT_SET) {
                for (const std::string& text : at.warnings)
                    plan_.answer.warnings.push_back(item.thing.text() + ": " + text);
                return {};
            }
            if (made == 0) {
                plan_.items.push_back(item);
                plan_.answer.changes.push_back({.thing = item.thing});
            }
            if (at.changes_secret) plan_.answer.changes.back().lines = {kSecretChanges};
            TRY(count_new_entity(at.view, command));
            TRY(warn_of_old_grants(at, command));
            command.mutable_caller()->set_cause(proto::CAUSE_REQUEST);
            // Some commands are accepted only from a shell on a node, which shows no key.
            if (at.caller == nullptr) command.mutable_caller()->set_via("socket");
            TRY_ASSIGN(const proto::Answer answer, rehearsal_.apply(std::move(command)));
            if (answer.status() != proto::Answer::OK)
                return fail(Code::kInvalid, why_refused(answer));
        }
        return fail(Code::kInvalid, "the store would not keep this as it is written");
    }

    // Adds a placeholder for a faulty entity. Otherwise everything that refers to it would also be
    // reported, as referring to something undeclared.
    void stand_in_for(const ResourceId& thing) {
        proto::Command command;
        Entity& entity = *command.mutable_change_access()->mutable_put();
        Entity::Kind kind = Entity::NO_KIND;
        if (!is_entity_kind(thing.kind, &kind)) return;
        entity.set_kind(kind);
        entity.set_id(start_->node->key_maker->new_id());
        entity.set_name(thing.name);
        entity.set_path("/");
        command.mutable_change_access()->set_revision(
            rehearsal_.view().access_revision().value_or(""));
        // It is refused if the store has one of this name, which serves as well.
        const auto tried = rehearsal_.apply(std::move(command));
        if (!tried) faults_.push_back({0, tried.error().context});
    }

    void check_roles() {
        std::set<std::string> changed;
        for (const Item& item : plan_.items) {
            if (item.thing.kind == "role") changed.insert(item.thing.name);
        }
        for (const auto& one : start_->declaration->entities) {
            if (one.entity.kind() != Entity::ROLE || !changed.contains(one.entity.name())) continue;
            PlanContext at = attempt();
            if (const auto good = check_trusted(at, one); !good) {
                faults_.push_back(
                    {at.line, fmt::format("role {}: {}", one.entity.name(), good.error().message)});
            }
            for (const std::string& text : at.warnings)
                plan_.answer.warnings.push_back(
                    fmt::format("role {}: {}", one.entity.name(), text));
        }
    }

    [[nodiscard]] Result<std::map<ResourceName, std::string>> texts_in(
        const meta::View& view) const {
        return declaration_of(view, *start_->node->key_maker->secrets)
            .transform(texts_of_resources);
    }

    Result<void> describe(const std::vector<Item>& named) {
        TRY_ASSIGN(auto before, texts_in(start_->view));
        TRY_ASSIGN(auto after, plan_.items.empty() ? before : texts_in(rehearsal_.view()));
        for (ResourceChange& change : plan_.answer.changes) {
            const ResourceName name{change.thing.kind, change.thing.name};
            change.is_new = !before.contains(name);
            const std::vector<std::string> lines = changed_lines(before[name], after[name]);
            change.lines.insert(change.lines.begin(), lines.begin(), lines.end());
        }
        auto declared = texts_of_resources(*start_->declaration);
        for (const Item& item : named) {
            const ResourceName name{item.thing.kind, item.thing.name};
            if (before.erase(name) == 0 || item.line == 0) continue;
            // Whoever deletes a line such as `lifecycle` may think that this ends it.
            const auto kept = fields_not_named(name.first, after[name], declared[name]);
            if (kept.empty()) continue;
            plan_.answer.warnings.push_back(
                fmt::format("{}: it keeps what the file does not name: {}", item.thing.text(),
                            fmt::join(kept, ", ")));
        }
        for (const auto& [name, text] : before) {
            if (name.first != "key" || after.contains(name)) {
                plan_.answer.not_named.push_back({name.first, name.second});
                continue;
            }
            // This key ends with the key that created it, whose new secret deletes it. It has no
            // item of its own, so this change comes after those of the items.
            ResourceChange& change = plan_.answer.changes.emplace_back();
            change.thing = {name.first, name.second};
            change.lines.emplace_back("- it is deleted, because its maker gets a new secret");
        }
        return {};
    }

    const PlanContext* start_;
    meta::DryRun rehearsal_;
    Plan plan_;
    std::map<Entity::Kind, std::size_t> counts_;
    std::vector<DeclarationFault> faults_;
};

}  // namespace

Result<proto::Command> Item::next(PlanContext& at) const {
    at.line = line;
    at.changes_secret = false;
    Next command = plan(at);
    if (!command) return std::unexpected(command.error().as_error());
    const auto allowed = iam::check_privilege_escalation(at.view, at.caller, *command);
    if (!allowed) return std::unexpected(allowed.error().as_error());
    if (command->has_change_access()) {
        TRY_ASSIGN(*command->mutable_change_access()->mutable_revision(),
                   at.view.access_revision());
    }
    return std::move(*command);
}

Result<Plan> plan_of(const PlanContext& start, const std::string& source) {
    return Planner(&start).plan(source);
}

Result<std::vector<DeclarationFault>> faults_of(const PlanContext& start) {
    return Planner(&start).faults();
}

std::string why_refused(const proto::Answer& answer) {
    if (!answer.detail().empty()) return answer.detail();
    std::string words = base::lower_case(proto::Answer::Status_Name(answer.status()));
    std::ranges::replace(words, '_', ' ');
    return words;
}

}  // namespace hamster::declaration
