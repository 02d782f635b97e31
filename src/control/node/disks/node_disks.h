// Connects a node's local disks to the cluster metadata and to the admin API (`hamster disk`). A
// background job keeps the disks' rows in the metadata up to date. It marks a disk DEAD once it has
// been out of use for too long, so that its shards are rebuilt elsewhere, marks it ACTIVE when it
// works again, and releases disks that were removed from the cluster.
//
// A `Member` of the DiskSet is one disk, and a mirror is a disk with a copy of the Raft log.
// Opening and closing the disks is left to the disk supervisor (disk_supervisor.h). Runs on the
// control event loop.
#pragma once

#include <map>

#include "admin/disk_control.h"
#include "node/disks/disk_supervisor.h"

namespace hamster::node {

class NodeDisks final : public admin::DiskControl {
  public:
    // The pointers outlive it.
    NodeDisks(runtime::World* control, const Options* options, DiskSupervisor* supervisor,
              base::NodeId node, meta::Replica* metadata, cluster::Cluster* cluster)
        : control_(control),
          options_(options),
          set_(options->disks.set),
          supervisor_(supervisor),
          node_(node),
          metadata_(metadata),
          cluster_(cluster),
          made_(control->clock.now()) {}

    void start(jobs::Group* group);
    // Waits until a new single-node cluster has a layout (the map that assigns shards to disks)
    // over all its disks; without one it would store bodies on one disk. Returns kClosed if the
    // node is asked to stop.
    runtime::Task<Result<void>> wait_for_first_layout(objects::DataPath* data_path);
    DiskSupervisor& supervisor() { return *supervisor_; }

    [[nodiscard]] Sums sums() const override;
    [[nodiscard]] std::optional<shards::Stats> stats_of(base::DiskId disk) const override;
    [[nodiscard]] bool lacks_segments(base::DiskId disk) const override;
    [[nodiscard]] Faults recent_faults_of(base::DiskId disk) const override;
    void keep_recent_faults(base::DiskId disk, const Faults& faults) override;
    [[nodiscard]] std::vector<proto::DiskHealth> health() const override;
    [[nodiscard]] std::optional<proto::MirrorHealth> mirrors() const override;
    [[nodiscard]] const FileDamage& file_damage() const override {
        return supervisor_->metadata_scrub().damage();
    }
    [[nodiscard]] std::vector<std::string> named_paths() const override {
        return options_->disks.paths;
    }
    runtime::Drives* drives() override { return options_->disks.drives; }
    runtime::Task<Result<proto::Disk>> add(NewDisk disk) override;
    runtime::Task<Result<void>> accept(base::DiskId disk) override;

  private:
    jobs::Step update_rows();
    // Returns this node's row by a linearizable read.
    runtime::Task<Result<proto::Node>> read_self();
    runtime::Task<Result<void>> commit(proto::Command command);
    // Commits the rows of the disks that are new or have changed.
    runtime::Task<Result<void>> announce();
    runtime::Task<Result<void>> update_state(proto::Disk row);
    runtime::Task<Result<void>> release_disk(SupervisedDiskPtr supervised);
    // Tells the disk set to keep the metadata's mirrors off disks that are leaving or unhealthy.
    void update_mirror_choice(const proto::Node& self);

    // node_disks_status.cc
    [[nodiscard]] proto::DiskHealth health_of(const SupervisedDisk& supervised) const;
    [[nodiscard]] Result<runtime::DiskSpace> space() const;
    // Returns how long the disk has been out of use, or nullopt if it is in use or being opened.
    [[nodiscard]] std::optional<runtime::Micros> out_for(const proto::Disk& row) const;
    [[nodiscard]] std::string why_not_rebuilt(runtime::Micros lasts) const;

    runtime::World* control_;
    const Options* options_;
    disks::DiskSet* set_;  // may be null
    DiskSupervisor* supervisor_;
    const base::NodeId node_;
    meta::Replica* metadata_;
    cluster::Cluster* cluster_;
    const runtime::Time made_;
};

}  // namespace hamster::node
