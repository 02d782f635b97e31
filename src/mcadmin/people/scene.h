// A request about identities over one view. Its plan authorizes it and makes its command from that
// same view, and goes through iam::change() as those of IAM and the admin API do (docs/adr/0087).
#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "iam/call.h"
#include "mcadmin/call.h"

namespace hamster::mcadmin::people {

using iam::Outcome;
using proto::Entity;
namespace json = boost::json;

// What our own APIs ask for the same deed: all of `admin`, or all of `iam`.
struct Need {
    struct OfIam {
        std::string action;
        Entity resource;
        std::string policy_arn = {};
    };
    std::vector<std::string_view> admin;
    std::vector<OfIam> iam = {};                  // empty: IAM cannot do it
    std::vector<std::string_view> in_minio = {};  // only a Deny of these counts
    bool is_own = false;                          // as in s3::QueryQuestion
};

inline bool exists(const Entity& entity) { return !entity.id().empty(); }
// With MinIO's code.
Outcome<> check_exists(const Entity& entity);
// Without an id. One without a name stands for all of its kind.
Entity blank(Entity::Kind kind, std::string_view name = {});

// For the logs and the feed.
struct Deed {
    std::string_view operation = {};  // as the admin API calls it; empty: it only reads
    std::string target = {};
    json::object details = {};  // no secrets, and only what was accepted
};

struct Scene : iam::Call {
    const Shared* shared = nullptr;
    std::uint32_t level = 0;
    std::size_t step = 0;   // how many have been made for this request
    bool has_more = false;  // the plan is to run again, for another step
    Deed deed = {};
    json::value answer = {};

    [[nodiscard]] const s3::Rights& rights() const { return s3::rights_of(*who); }
    [[nodiscard]] bool is_caller(const Entity& user) const;
    [[nodiscard]] bool has_admin_action(std::string_view action) const;
    // AccessDenied.
    [[nodiscard]] Outcome<> require(const Need& need) const;

    // The case of the name counts. A blank one if there is none: it is authorized all the same, so
    // that who may not ask does not learn whether it exists.
    [[nodiscard]] Outcome<Entity> find(Entity::Kind kind, std::string_view name) const;
    // Gives a blank one its id, if its name is good and free.
    [[nodiscard]] Outcome<> make(Entity* entity) const;
    void put(const Entity& entity) const { *change().mutable_put() = entity; }
};

// It runs on the pool, and again if another change came between.
using Plan = std::function<Outcome<>(Scene& scene)>;
enum class Form : std::uint8_t { kEmpty, kNoContent, kJson, kSealed };
Answered run(Call* call, Form form, Plan plan);

// For an encrypted request. Who has no rights at all is refused before a key is derived.
using PlanWithBody = std::function<Outcome<>(Scene& scene, const json::object& body)>;
Answered run_opened(Call* call, Form form, PlanWithBody plan);

}  // namespace hamster::mcadmin::people
