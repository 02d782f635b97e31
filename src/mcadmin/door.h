// Where a request to MinIO's admin API comes in, at the address of S3. The door finds its route,
// has its signature checked, and only then reads the body.
#pragma once

#include "admin/api.h"
#include "admin/root_pairs.h"
#include "iam/keys.h"
#include "mcadmin/key_queue.h"
#include "s3/front/door.h"

namespace hamster::mcadmin {

// What the doors of all loops share.
struct Shared {
    // Both outlive it.
    Shared(admin::Backend* node, const s3::Settings* settings);

    runtime::World* control;
    admin::Api api;      // control loop
    KeyQueue key_queue;  // the same
    iam::KeyMaker keys;
    const admin::RootPairs* root;
    bool allows_weak_keys;
};

// One per I/O loop.
class Door final : public s3::Door {
  public:
    // Both outlive it.
    Door(Shared* shared, s3::Context* context) : shared_(shared), context_(context) {}
    runtime::Task<s3::Reply> answer(s3::RequestHead head, s3::Visit* visit) override;

  private:
    Shared* shared_;
    s3::Context* context_;
};

}  // namespace hamster::mcadmin
