// The disks of a node as the cluster and the operator see them. It keeps their rows in the metadata
// true, gives up those that stay out of use, and lets go of those that were removed. Control loop.
#pragma once

#include <map>

#include "admin/disk_control.h"
#include "node/disks/bays.h"

namespace hamster::node {

class NodeDisks final : public admin::DiskControl {
  public:
    // The pointers outlive it.
    NodeDisks(runtime::World* control, const Options* options, Bays* bays, base::NodeId node,
              meta::Replica* metadata, cluster::Cluster* cluster)
        : control_(control),
          options_(options),
          set_(options->disks.set),
          bays_(bays),
          node_(node),
          metadata_(metadata),
          cluster_(cluster),
          made_(control->clock.now()) {}

    void start(jobs::Group* group);
    // Before its first layout, a new store would put bodies on one disk. kClosed: it is to stop.
    runtime::Task<Result<void>> wait_for_first_layout(objects::DataPath* data_path);
    Bays& bays() { return *bays_; }

    [[nodiscard]] Sums sums() const override;
    [[nodiscard]] std::optional<shards::Stats> stats_of(base::DiskId disk) const override;
    [[nodiscard]] std::vector<proto::DiskHealth> health() const override;
    [[nodiscard]] std::optional<proto::MirrorHealth> mirrors() const override;
    [[nodiscard]] const FileDamage& file_damage() const override {
        return bays_->metadata_scrub().damage();
    }
    [[nodiscard]] std::vector<std::string> named_paths() const override {
        return options_->disks.paths;
    }
    runtime::Drives* drives() override { return options_->disks.drives; }
    runtime::Task<Result<proto::Disk>> add(NewDisk disk) override;
    runtime::Task<Result<void>> accept(base::DiskId disk) override;

  private:
    jobs::Step keep_rows();
    // The row of this node, with all that was acknowledged.
    runtime::Task<Result<proto::Node>> read_self();
    runtime::Task<Result<void>> commit(proto::Command command);
    runtime::Task<Result<void>> announce();
    runtime::Task<Result<void>> keep_state(proto::Disk row);
    runtime::Task<Result<void>> let_go(BayPtr bay);
    void steer_mirrors(const proto::Node& self);

    // node_disks_status.cc
    [[nodiscard]] proto::DiskHealth health_of(const Bay& bay) const;
    [[nodiscard]] Result<runtime::DiskSpace> space() const;
    // Nullopt: it is in use, or being opened.
    [[nodiscard]] std::optional<runtime::Micros> out_for(const proto::Disk& row) const;
    [[nodiscard]] std::string why_not_rebuilt(runtime::Micros lasts) const;

    runtime::World* control_;
    const Options* options_;
    disks::DiskSet* set_;  // may be null
    Bays* bays_;
    const base::NodeId node_;
    meta::Replica* metadata_;
    cluster::Cluster* cluster_;
    const runtime::Time made_;
};

}  // namespace hamster::node
