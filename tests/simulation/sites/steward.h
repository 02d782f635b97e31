// The operator of both sites. It uses the admin API and S3, as the guides say.
#pragma once

#include <string>

#include "sites/stage.h"

namespace hamster::simulation::sites {

// Of the way from one site to the other.
class Steward {
  public:
    Steward(Stage* stage, const Site* from) : stage_(stage), from_(from) {}

    // These three while there are no faults.
    Task<void> make_buckets();
    Task<void> set_logs_apart();
    Task<void> enable_versioning();
    Task<void> name_remote();
    [[nodiscard]] S3Request add_rule() const;
    // Adds the rule or imports, and does errands, until the work is over.
    Task<void> work();
    // After healing: until the product says that all has arrived.
    Task<void> catch_up();

  private:
    [[nodiscard]] std::string remote_json() const;
    [[nodiscard]] S3Request begin_import() const;
    Task<void> keep_asking(const Site* site, S3Request request);
    Task<void> do_errand();
    Task<void> wait_for_link();
    Task<std::string> wait_for_import();

    Stage* stage_;
    const Site* from_;
    s3::SigningIdentity sender_;
    bool may_lack_rule_ = true;
};

}  // namespace hamster::simulation::sites
