// An empty request context (request_context.h), in which no condition key has a value. It serves to
// match a policy's pattern when there is no request, as in the validation and analysis of policies.
#pragma once

#include "access/request_context.h"

namespace hamster::access {

class EmptyRequestContext final : public RequestContext {
  public:
    [[nodiscard]] std::span<const std::string_view> find(std::string_view /*key*/) const override {
        return {};
    }
};

}  // namespace hamster::access
