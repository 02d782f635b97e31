// Makes the buckets of Options::buckets that are missing, for root, as a plain CreateBucket would.
// Control loop.
#pragma once

#include <string>
#include <vector>

#include "jobs/runner.h"
#include "meta/group.h"
#include "node/node.h"

namespace hamster::node {

class FirstBuckets {
  public:
    // The pointers outlive it.
    FirstBuckets(runtime::World* control, meta::Group* metadata, const Options* options)
        : control_(control), metadata_(metadata), options_(options), left_(options->buckets) {}

    // Returns when they are there, or when the cluster does not answer. Then it goes on trying in
    // the background: the node must start although most others are down.
    runtime::Task<void> start(jobs::Group* group);

  private:
    jobs::Step try_again();
    runtime::Task<Result<void>> make_all();
    runtime::Task<Result<void>> make(std::string name);

    runtime::World* control_;
    meta::Group* metadata_;
    const Options* options_;
    std::vector<std::string> left_;
};

}  // namespace hamster::node
