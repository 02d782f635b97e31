// The table of admin operations for callers other than the control socket. Control loop.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "admin/http_server.h"
#include "s3/front/context.h"
#include "s3/front/query.h"

namespace hamster::admin {

struct Backend;

class Api {
  public:
    // Both outlive it.
    Api(Backend* node, const s3::Settings* settings) : node_(node), settings_(settings) {}

    // `path`: as in the table. `via`: "signature" or "console", a literal. `query` outlives the
    // task.
    runtime::Task<HttpAnswer> call(const s3::VerifiedQuery* query, std::string path,
                                   std::string body, std::string_view via);
    // The admin actions that the caller has.
    runtime::Task<Result<std::vector<std::string>>> actions_of(const s3::VerifiedQuery* query);

  private:
    Backend* node_;
    [[maybe_unused]] const s3::Settings* settings_;
};

}  // namespace hamster::admin
