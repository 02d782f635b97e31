// How nodes with the same Options::peers become one cluster by themselves, and never two
// (docs/adr/0040-peers-form-one-cluster.md). Control loop.
//
// First an empty node founds or joins: form_data_dir(). Then it runs, but serves no client until
// the cluster has formed: Forming. Both wait as long as it takes, and say why. They end with
// kClosed when Options::stop is requested.
#pragma once

#include <optional>

#include "base/result.h"
#include "cluster/cluster.h"
#include "cluster/forming/peer_desk.h"
#include "node/node.h"

namespace hamster::objects {
class DataPath;
}  // namespace hamster::objects

namespace hamster::node {

// Does nothing to a directory that has a node.
runtime::Task<Result<void>> form_data_dir(runtime::World* control, crypto::KeySource* keys,
                                          Options options);

class Forming {
  public:
    // The pointers outlive it.
    Forming(runtime::World* control, crypto::KeySource* keys, const Options* options);

    // Before the cluster port opens.
    runtime::Task<Result<void>> load();
    cluster::PeerDesk::Setting desk();
    // When it returns, clients may be served, now and after every later start.
    runtime::Task<Result<void>> wait(cluster::Cluster* cluster, objects::DataPath* data_path,
                                     Identity identity);

  private:
    // Of a node that has served. One that is alone waits while a peer serves another cluster.
    runtime::Task<Result<void>> check_peers(cluster::Cluster* cluster, Identity identity);
    runtime::Task<Result<void>> wait_for_layout(objects::DataPath* data_path);
    runtime::Task<Result<void>> wait_for_peers(cluster::Cluster* cluster, Identity identity);

    runtime::World* control_;
    crypto::KeySource* keys_;
    const Options* options_;
    std::optional<crypto::Key256> key_;
    bool is_forming_ = false;
};

}  // namespace hamster::node
