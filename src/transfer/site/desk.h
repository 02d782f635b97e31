// Where a second site, or one that was it, answers the first. It keeps nothing in memory, so each
// message can reach any node. One loop.
#pragma once

#include <string>
#include <utility>

#include "s3/ops/foreign/site_messages.h"
#include "transfer/context.h"

namespace hamster::transfer {

class SiteDesk final : public s3::SiteService {
  public:
    // The `world` of `context` is that of the loop.
    explicit SiteDesk(Context context) : context_(std::move(context)) {}
    runtime::Task<Result<std::string>> answer(std::string pairing, std::string envelope) override;

  private:
    Context context_;
};

}  // namespace hamster::transfer
