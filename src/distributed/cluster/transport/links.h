// The transport between this node and all other members. It sends the requests of the modules meta,
// objects and cluster, and dispatches incoming requests to their handlers. The connections are
// those of the rpc module, over mutual TLS, and a node is identified by its certificate. This file
// also lists the RPC methods, as request -> response; a "post" has no response. Use it on the
// control event loop, unless a method says otherwise, and await stop() before destroying it.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/metrics.h"
#include "cluster/identity/rejoin.h"
#include "cluster/identity/wrong_cluster.h"
#include "cluster/transport/address_hints.h"
#include "cluster/transport/roster.h"
#include "cluster/trust/trust.h"
#include "meta/replica/replica.h"
#include "objects/peers/remote.h"
#include "rpc/body_links.h"
#include "rpc/peers.h"
#include "runtime/world.h"

namespace hamster::objects {
class ShardServer;
}  // namespace hamster::objects

namespace hamster::cluster {

// These numbers are part of the wire format, and are never reused.
inline constexpr rpc::Method kRaft{1};        // post: RaftMessage
inline constexpr rpc::Method kPropose{2};     // Command -> Answer
inline constexpr rpc::Method kSnapshot{3};    // SnapshotPart -> SnapshotReply
inline constexpr rpc::Method kReadSlice{4};   // objects/peers/exchange.h
inline constexpr rpc::Method kKeepBlobs{5};   // objects/peers/exchange.h
inline constexpr rpc::Method kHealth{6};      // HealthRequest -> Health
inline constexpr rpc::Method kStatus{7};      // nothing -> ClusterStatus, of the leader
inline constexpr rpc::Method kCanStop{8};     // CanStopRequest -> CanStopReply, of the leader
inline constexpr rpc::Method kTransfer{9};    // TransferRequest -> TransferReply, of the leader
inline constexpr rpc::Method kPromise{10};    // PromiseRequest -> nothing
inline constexpr rpc::Method kSecret{11};     // SecretRequest -> a cluster secret
inline constexpr rpc::Method kReturn{12};     // ReturnRequest -> nothing, from the leader
inline constexpr rpc::Method kCheckRuns{14};  // ProgressReport -> CompareReply
inline constexpr rpc::Method kMetrics{15};    // MetricsRequest -> MetricsReply
inline constexpr rpc::Method kHistory{16};    // HistoryRequest -> HistoryReply
// Like kCompare, but the sender was not rolled back, and the receiver records nothing.
inline constexpr rpc::Method kCheckHistory{17};
inline constexpr rpc::Method kCompare{18};  // CompareRequest -> CompareReply
inline constexpr rpc::Method kConnect{19};  // post: nothing; it only makes a connection
// The objects::RemoteMethod values after kKeep are sent as this plus their own number, up to 39.
inline constexpr std::uint16_t kRemoteBase = 20;
inline constexpr rpc::Method kJobs{40};         // the jobs of the node
inline constexpr rpc::Method kReport{41};       // its part of a bug report
inline constexpr rpc::Method kTryLinks{42};     // TryLinksRequest -> LinkReport
inline constexpr rpc::Method kConfirmMove{43};  // nothing -> nothing
inline constexpr rpc::Method kTrace{44};  // the node's requests, for a client that traces them
inline constexpr rpc::Method kDisks{45};  // admin/ops/disks/own_disks.h
inline constexpr rpc::Method kBackupSnapshots{46};  // admin/ops/backups/snapshots.h
inline constexpr rpc::Method kAlerts{47};           // AlertState -> AlertState

class CopyGuard;

// Filters Raft messages before they are sent or delivered. Returning false drops the message.
class RaftFilter {
  public:
    virtual ~RaftFilter() = default;
    virtual bool allows_outgoing(const NodeId& to, proto::RaftMessage* message) = 0;
    virtual bool allows_incoming(const NodeId& from, const proto::RaftMessage& message) = 0;
    // Whether the node's history has diverged. Its proposals and snapshots are then refused.
    [[nodiscard]] virtual bool has_diverged(const NodeId& node) const = 0;
    // Whether it is still unverified that the node has all that this one has committed.
    [[nodiscard]] virtual bool is_unverified(const NodeId& node) const = 0;
};

class Links final : public meta::PeerTransport, public objects::Remote, public rpc::Handler {
  public:
    using Answerer = std::function<runtime::Task<Result<std::string>>(NodeId, std::string)>;

    // The I/O loops, and how many connections for shard data ("bodies") they may have in each
    // direction.
    struct Loops {
        std::vector<runtime::World*> io;
        std::size_t most_links = 0;
        base::Metrics* metrics = nullptr;  // null: the connections have no metrics
    };

    // `roster`, the list of members, and `rejoin`, which says whether this node may take part in
    // Raft, outlive this.
    Links(runtime::World* control, const Loops& loops, NodeId self, Credentials credentials,
          const Roster* roster, const Rejoin* rejoin);

    // Set the handlers; until then requests are refused. They must live until stop() has returned.
    void attach(meta::Replica* replica) { replica_ = replica; }
    void attach(objects::ShardServer* server) { shard_server_ = server; }
    void attach(RaftFilter* screen) { filter_ = screen; }
    // `guard` knows whether this data directory is the original or a copy (its "provenance").
    void attach(CopyGuard* guard) { copy_guard_ = guard; }  // before the first connection
    // Registers the handler for one method. Each method can have only one.
    void answer(rpc::Method method, Answerer answerer);

    // meta::PeerTransport
    void send(proto::RaftMessage message) override;
    runtime::Task<Result<std::string>> ask(NodeId to, meta::PeerRequestKind what,
                                           std::string payload, runtime::Time deadline) override;
    // objects::Remote: any loop.
    [[nodiscard]] bool has_others() const override { return has_others_.load(); }
    void set_has_others(bool has_others) { has_others_ = has_others; }
    [[nodiscard]] std::vector<NodeId> others() const override;  // control loop
    // Whether the node seems up, by the last shard request to or from it, or the last connection
    // with it that was opened or closed.
    [[nodiscard]] bool is_up(NodeId node) const override;
    runtime::Task<Result<std::string>> call(NodeId holder, objects::RemoteMethod what,
                                            std::string payload) override;
    std::optional<runtime::Task<Result<base::SplitMessage>>> call_directly(
        const runtime::Executor& loop, NodeId holder, objects::RemoteMethod what,
        base::SplitMessage* request) override;
    [[nodiscard]] const runtime::Executor* carrier(const runtime::Executor& loop,
                                                   NodeId holder) const override {
        return bodies_->carrier(loop, holder);
    }
    [[nodiscard]] std::size_t direct_loops() const override { return bodies_->loops(); }
    // Sends a request on the control connection, with the timeout `within`.
    runtime::Task<Result<std::string>> call(NodeId to, rpc::Method method, std::string payload,
                                            runtime::Micros within);
    // The underlying connections, for code that accepts, monitors or replaces them.
    [[nodiscard]] rpc::Peers& peers() { return *peers_; }
    // Cuts off a node that was removed, in both directions.
    void forget(NodeId node);
    runtime::Task<void> stop();

    [[nodiscard]] const std::shared_ptr<const runtime::NodeTls>& tls() const { return tls_; }
    [[nodiscard]] const Credentials& credentials() const { return credentials_; }
    // Switches to new certificates and trusted CAs. Connections stay open, unless a CA is no longer
    // trusted: then all are replaced, because that CA may have authenticated one of them.
    void renew(Credentials next);
    // Called after renew().
    void on_renewed(std::function<void()> call) { on_renewed_ = std::move(call); }
    // Called with the recovery epoch (the runs of `hamster recover`; see identity/epoch.h) from
    // each member's handshake.
    using HandshakeCallback = std::function<void(NodeId, const rpc::Epoch&)>;
    void on_handshake(HandshakeCallback call) { on_handshake_ = std::move(call); }
    // Addresses of nodes that differ from those in the metadata. Dialing tries them too.
    [[nodiscard]] AddressHints& address_hints() { return address_hints_; }
    // Why a node cannot be reached; kNone if it can, or if the error has no reason.
    [[nodiscard]] Reason trouble_with(NodeId node) const;
    // Opens a new connection to the node's address, and checks that this node responds there.
    runtime::Task<Result<void>> try_port(NodeId node);
    // Sets the proof ("mark") by which this node shows to another cluster that it has the same root
    // key pair (root_keys.h).
    void set_mark(WrongCluster::Mark mark);
    // Why this node must not serve clients (see wrong_cluster.h); empty if it may.
    [[nodiscard]] std::string wrong_cluster_notice() const;
    // Tells the operator where another cluster uses the addresses of this one; empty if nowhere.
    [[nodiscard]] std::string other_cluster() const;
    // Sets the source of cluster time, against which certificates are validated.
    void set_time(std::function<std::uint64_t()> now_ms) { now_ms_ = std::move(now_ms); }

    // rpc::Handler
    runtime::Task<Result<std::string>> on_call(NodeId from, rpc::Method method,
                                               std::string payload) override;
    void on_post(NodeId from, rpc::Method method, std::string payload) override;
    bool admits(NodeId node) override { return !roster_->is_removed(node); }
    void on_connected(NodeId node) override { set_node_up(node, true); }
    void on_disconnected(NodeId node) override;
    void on_hello(const rpc::Hello& hello) override;
    void on_foreign_cluster(const rpc::Hello& hello) override;

  private:
    Result<NodeId> verify(const runtime::Stream& stream);
    runtime::Task<Result<rpc::StreamPtr>> dial(NodeId to);
    runtime::Task<Result<std::string>> call_objects(NodeId to, rpc::Method method,
                                                    std::string payload, runtime::Time deadline);
    runtime::Task<Result<base::SplitMessage>> await_body(
        std::shared_ptr<rpc::Connection> link, runtime::Task<Result<base::SplitMessage>> call);
    void set_node_up(NodeId node, bool is_up);

    runtime::World* control_;
    const NodeId self_;
    Credentials credentials_;
    std::map<std::string, crypto::VerifiedCertificate>
        verified_certificates_;  // by the certificate's DER
    std::shared_ptr<const runtime::NodeTls> tls_;
    std::function<void()> on_renewed_;
    HandshakeCallback on_handshake_;
    const Roster* roster_;
    const Rejoin* rejoin_;
    AddressHints address_hints_;
    std::function<std::uint64_t()> now_ms_;
    WrongCluster::Mark mark_;  // see set_mark()
    std::optional<WrongCluster> wrong_cluster_;
    std::atomic<bool> has_others_{true};
    mutable std::mutex down_mutex_;  // any loop asks; held for a moment
    std::set<NodeId> down_;
    meta::Replica* replica_ = nullptr;
    RaftFilter* filter_ = nullptr;
    CopyGuard* copy_guard_ = nullptr;
    objects::ShardServer* shard_server_ = nullptr;  // set before there is any connection
    std::map<rpc::Method, Answerer> answerers_;
    std::unique_ptr<rpc::Peers> peers_;
    std::unique_ptr<rpc::BodyLinks> bodies_;
};

}  // namespace hamster::cluster
