#include "admin/api.h"

#include <set>
#include <utility>

#include "admin/control.h"

namespace hamster::admin {

runtime::Task<HttpAnswer> Api::call(const s3::VerifiedQuery* query, std::string path,
                                    std::string body, std::string_view /*via*/) {
    const Operation* const operation = operation_at(path);
    const bool is_root = query->identity().is_root() && query->identity().rights == nullptr;
    if (!is_root || (operation != nullptr && operation->has(kSocketOnly))) {
        co_return HttpAnswer{
            403, "application/json", R"({"error":"AccessDenied","message":"Access Denied"})", {}};
    }
    Control control(node_);
    HttpRequest request{query->head().method, std::move(path), std::move(body)};
    auto answer = co_await control.handle(std::move(request));
    co_return answer;
}

runtime::Task<Result<std::vector<std::string>>> Api::actions_of(const s3::VerifiedQuery* query) {
    std::set<std::string> actions;
    for (const Operation& operation : operations()) {
        if (query->identity().is_root() && !operation.has(kSocketOnly))
            actions.emplace(operation.permission);
    }
    co_return std::vector<std::string>(actions.begin(), actions.end());
}

}  // namespace hamster::admin
