// The facts for matching a pattern without a request: no key has a value.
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
