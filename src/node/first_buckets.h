// Makes the buckets that are missing, for root, as a plain CreateBucket would: those of
// Options::buckets, and those of empty folders if the store has that setting. A node for
// development goes on looking for such folders while it runs. Control loop.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "jobs/runner.h"
#include "meta/group.h"
#include "node/bucket_folders.h"
#include "node/node.h"

namespace hamster::node {

class FirstBuckets {
  public:
    // The pointers outlive it.
    FirstBuckets(runtime::World* control, meta::Group* metadata, const Options* options,
                 const Identity& identity)
        : control_(control),
          metadata_(metadata),
          options_(options),
          is_like_minio_(identity.is_like_minio),
          left_(options->buckets) {}

    // Returns when they are there, or when the cluster does not answer. Then it goes on trying in
    // the background: the node must start although most others are down.
    runtime::Task<void> start(jobs::Group* group);

  private:
    jobs::Step try_again();
    jobs::Step take_new_folders();
    runtime::Task<Result<void>> make_all();
    runtime::Task<Result<void>> make_of_folders();
    // False: it was refused, and the log says why.
    runtime::Task<Result<bool>> make(std::string name);

    runtime::World* control_;
    meta::Group* metadata_;
    const Options* options_;
    bool is_like_minio_;
    std::vector<std::string> left_;
    std::vector<BucketFolder> folders_;
    std::set<std::string>
        staying_;  // the paths of folders that have been tried, and are still there
};

}  // namespace hamster::node
