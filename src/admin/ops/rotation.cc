#include "admin/ops/rotation.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

namespace hamster::admin {

using proto::Rotation;
using runtime::Task;
namespace json = boost::json;

namespace {

constexpr std::string_view kRotateSecret = "/v1/rotate-secret";
constexpr std::string_view kRotateCa = "/v1/rotate-ca";

std::string_view name_of(Rotation::What what) { return what == Rotation::CA ? "ca" : "secret"; }

}  // namespace

bool is_rotation(std::string_view path) { return path == kRotateSecret || path == kRotateCa; }

Task<Result<std::string>> begin_rotation(cluster::Cluster* cluster, std::string path) {
    const Rotation::What what = path == kRotateCa ? Rotation::CA : Rotation::SECRET;
    auto begun = co_await cluster->rotation().begin(what);
    CO_TRY(begun);
    co_return std::string("{}");
}

Task<Result<std::string>> look_at_rotation(cluster::Cluster* cluster, meta::Group* group) {
    auto viewed = co_await group->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const auto rotation, view.rotation());
    json::object answer{{"what", ""}, {"in_use", true}, {"resealed", 0}};
    json::array waits;
    if (rotation) {
        answer["what"] = name_of(rotation->what());
        answer["in_use"] = rotation->is_in_use();
        answer["resealed"] = rotation->resealed();
        const auto status = co_await cluster->keeper().status();
        if (status) {  // else it goes on when somebody leads
            for (const std::string& one : status->rotation().waits_for()) waits.emplace_back(one);
        }
    } else if (!cluster->rotation().is_settled()) {
        answer["what"] = "secret";  // its own files follow in a moment
    }
    answer["waits_for"] = std::move(waits);
    co_return json::serialize(answer);
}

}  // namespace hamster::admin
