// What all jobs of the reconciler work with: the metadata, the shard store, the data path and the
// options. All of these outlive the jobs. Control loop, except where said.
#pragma once

#include <chrono>
#include <cstdint>

#include "base/ids.h"
#include "jobs/job.h"
#include "meta/group.h"
#include "meta/view/view.h"
#include "objects/data_path.h"
#include "reconcile/options.h"
#include "runtime/world.h"
#include "shards/store.h"

namespace hamster::reconcile {

constexpr std::uint64_t kPageGapMs = 5;  // between pages of rows: foreground traffic wins
constexpr std::chrono::milliseconds kPageGap{kPageGapMs};

struct ReconcileContext {
    runtime::World* control;
    meta::Group* metadata;
    shards::Store* shards;
    objects::LocalNode* node;
    objects::DataPath* data_path;
    const Options* options;

    // Between two looks for work.
    [[nodiscard]] runtime::Micros interval() const {
        return std::chrono::milliseconds(options->reconcile_interval_ms);
    }
    // For a step that costs much, even if it fails.
    [[nodiscard]] jobs::Backoff backoff() const { return {interval(), 12 * interval()}; }
    // Proposes the command. A refusal is an error too.
    runtime::Task<Result<proto::Answer>> commit(proto::Command command) const;
    // How a step ends that has met this error. A full disk and a node that is down have their own
    // alarms, so the job only waits for them.
    [[nodiscard]] Result<jobs::Next> wait_or_fail(Error error) const;
    // Waits, or until the node stops: false then.
    runtime::Task<bool> pause(std::uint64_t ms) const { return node->pause(ms); }
    [[nodiscard]] bool is_stopping() const { return node->is_stopping(); }
    // Clients are being served. Any loop.
    [[nodiscard]] bool is_busy() const { return data_path->memory().bodies()->used() > 0; }
    [[nodiscard]] const objects::Overload& overload() const { return data_path->overload(); }
    // Whether this node is overloaded, or one that has a shard of the blob.
    [[nodiscard]] bool is_overload_at(const objects::BlobPlace& blob) const;
    // This one included.
    [[nodiscard]] std::size_t nodes_up() const;
    [[nodiscard]] bool is_self(const base::NodeId& id) const { return node->is_self(id); }
    [[nodiscard]] bool is_up(const base::NodeId& id) const { return node->is_up(id); }
    // Whether this node is the first member that is up. That node, and not the leader, does the
    // work that must go on during an upgrade: a leader of 0.12 or older leaves it to that node. For
    // a moment two nodes may think that they are. Any loop.
    [[nodiscard]] Result<bool> is_first_up(const meta::View& view) const;
    // Whether other nodes may read what lies here. Any loop.
    [[nodiscard]] bool is_shared() const { return node->is_shared(); }
    // Whether somebody has the blob open, here or elsewhere. Any loop.
    [[nodiscard]] bool is_read(const base::BlobId& blob) const;
    // Whether the metadata counts on a shard that lies here. Else it is left over: from a write
    // that never ended, of a deleted blob, or it has moved. Nobody reads or repairs it, and the
    // collector removes it in time. Any loop.
    [[nodiscard]] Result<bool> needs(const meta::View& view, const shards::ShardId& shard) const;
    [[nodiscard]] runtime::Time now() const { return control->clock.now(); }
    [[nodiscard]] std::uint64_t ms_since(runtime::Time begun) const {
        return static_cast<std::uint64_t>((now() - begun).count()) / 1000;
    }
};

}  // namespace hamster::reconcile
