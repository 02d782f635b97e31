// The cluster as one node has it: its conversations, its port, and the jobs that keep it in shape.
// Control loop.
#pragma once

#include <memory>
#include <string>

#include "base/result.h"
#include "cluster/forming/peer_desk.h"
#include "cluster/membership/join_server.h"
#include "cluster/membership/keeper.h"
#include "cluster/transport/links.h"
#include "cluster/transport/port.h"
#include "cluster/transport/roster.h"
#include "cluster/trust/rotation_keeper.h"
#include "cluster/trust/rotation_part.h"
#include "cluster/trust/secrets.h"
#include "cluster/trust/trust.h"
#include "jobs/runner.h"

namespace hamster::cluster {

class Cluster {
  public:
    // Pointers outlive this.
    Cluster(runtime::World* control, jobs::Runner* runner, const Links::Loops& loops,
            crypto::KeySource* keys, Secrets* secrets, NodeId self, Credentials credentials,
            proto::Acquaintances acquaintances, proto::Epoch epoch);

    // For the group and the shard server, which must be attached before open().
    [[nodiscard]] meta::Wire* wire() { return &links_; }
    [[nodiscard]] objects::Remote* remote() { return &links_; }
    // From here on the roster follows the metadata.
    void attach(meta::Replica* replica);
    void attach(objects::ShardServer* server) { links_.attach(server); }
    void attach(CopyGuard* guard) {
        copy_guard_ = guard;
        links_.attach(guard);
    }
    [[nodiscard]] CopyGuard* copy_guard() const { return copy_guard_; }
    // Whether this node has the secret under which the metadata here is sealed.
    [[nodiscard]] bool has_secret() const { return has_secret_; }

    // Opens the port at `listen` and takes part. `self` is what this node says about itself.
    Result<void> open(proto::Node self, const std::string& listen, Host host,
                      PeerDesk::Setting peers);
    // Hands over leadership if others can lead, then says no more and hears nothing. Also when
    // open() failed or was never called.
    runtime::Task<void> stop();

    [[nodiscard]] const Roster& roster() const { return roster_; }
    [[nodiscard]] Links& links() { return links_; }
    [[nodiscard]] Homecoming& homecoming() { return homecoming_; }
    [[nodiscard]] Keeper& keeper() { return *keeper_; }
    [[nodiscard]] JoinServer& join_server() { return *join_server_; }
    // Of the cluster secret and the CA; after open().
    [[nodiscard]] RotationPart& rotation() { return *rotation_part_; }
    // ms since 1970; 0: it is not known yet.
    [[nodiscard]] std::uint64_t certificate_ends_ms() const {
        return rotation_part_ ? rotation_part_->certificate_ends_ms() : 0;
    }
    // As this node's row says, or what it knew when it joined; nullptr: neither.
    [[nodiscard]] const proto::Node* self() const { return roster_.find(self_); }
    // Where this node is reached; after open().
    [[nodiscard]] const std::string& address() const { return address_; }
    // What the metadata here says; after attach().
    [[nodiscard]] std::uint32_t level() const { return replica_->level(); }
    // As of Links.
    [[nodiscard]] std::string mistaken() const { return links_.mistaken(); }
    // Who holds blobs that name no holder.
    [[nodiscard]] NodeId founder() const { return founder_; }

  private:
    void on_change();
    void note_others();
    void note_secret();
    void note_acquaintances();
    runtime::Task<void> keep_acquaintances();

    runtime::World* control_;
    crypto::KeySource* keys_;
    Secrets* secrets_;
    bool has_secret_ = true;
    const NodeId self_;
    proto::Acquaintances acquaintances_;  // as the file has them
    bool is_keeping_ = false;             // that file is being written
    NodeId founder_;
    std::string address_;
    Roster roster_;
    Homecoming homecoming_;
    Links links_;
    CopyGuard* copy_guard_ = nullptr;
    meta::Replica* replica_ = nullptr;
    std::unique_ptr<JoinServer> join_server_;
    std::unique_ptr<PeerDesk> peer_desk_;
    std::unique_ptr<Keeper> keeper_;
    std::unique_ptr<RotationPart> rotation_part_;
    std::unique_ptr<RotationKeeper> rotation_;
    std::unique_ptr<Port> port_;
    jobs::Group jobs_;
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
