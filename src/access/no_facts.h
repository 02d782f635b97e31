// An empty request context (facts.h), in which no condition key has a value. It serves to match a
// policy's pattern when there is no request, as in the validation and analysis of policies.
#pragma once

#include "access/facts.h"

namespace hamster::access {

class NoFacts final : public Facts {
  public:
    [[nodiscard]] std::span<const std::string_view> find(std::string_view /*key*/) const override {
        return {};
    }
};

}  // namespace hamster::access
