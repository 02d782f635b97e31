// The table of admin operations for callers other than the control socket. Each call needs the
// admin action of its row, as of a linearizable view. Root's own key pairs need no view, so root
// can ask a node that has no quorum. What is kSocketOnly or kNeedsSocket is refused for root, too.
// Control loop.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "admin/http_server.h"
#include "s3/front/context.h"
#include "s3/front/query.h"

namespace hamster::admin {

struct Backend;
struct Operation;

class Api {
  public:
    // Both outlive it.
    Api(Backend* node, const s3::Settings* settings) : node_(node) { context_.settings = settings; }

    // `path`: as in the table. `via`: such as "signature" or "console", a literal. `query` outlives
    // the task.
    runtime::Task<HttpAnswer> call(const s3::VerifiedQuery* query, std::string path,
                                   std::string body, std::string_view via);
    // Only the first step of call(): status 200, or its refusal, which is logged in the same way.
    runtime::Task<HttpAnswer> admit(const s3::VerifiedQuery* query, const Operation* operation,
                                    std::string_view via);
    // The admin actions that the caller has.
    runtime::Task<Result<std::vector<std::string>>> actions_of(const s3::VerifiedQuery* query);

  private:
    class SignedEntrance;
    // A caller as the metadata knows it now.
    struct Confirmed {
        s3::Identity identity;
        std::uint32_t level = 0;  // of the cluster; 0 for root
    };
    runtime::Task<Result<Confirmed>> confirm(const s3::VerifiedQuery* query);

    Backend* node_;
    s3::Context context_{};  // as far as the authorizer and the log of changes need one
};

}  // namespace hamster::admin
