// The disk of a node that has one, for the admin room. Control loop.
#pragma once

#include "admin/disk_control.h"
#include "disks/watch.h"

namespace hamster::node {

class OneDisk final : public admin::DiskControl {
  public:
    OneDisk(runtime::Disk* disk, shards::Store* store, disks::Watch* watch, base::NodeId node)
        : disk_(disk), store_(store), watch_(watch), node_(node) {}

    [[nodiscard]] Sums sums() const override {
        return {store_->stats(), disk_->space(), store_->is_full(), watch_->failure(),
                watch_->reason()};
    }
    [[nodiscard]] std::vector<proto::DiskHealth> health() const override {
        proto::DiskHealth one;
        one.mutable_disk()->set_disk_id(std::string(node_.view()));
        one.mutable_disk()->set_number(1);
        one.set_reason(watch_->reason());
        if (!one.reason().empty()) one.set_state(proto::DiskHealth::DEGRADED);
        return {one};
    }
    [[nodiscard]] std::optional<proto::MirrorHealth> mirrors() const override { return {}; }
    [[nodiscard]] std::vector<std::string> named_paths() const override { return {}; }
    runtime::Drives* drives() override { return nullptr; }
    runtime::Task<Result<proto::Disk>> add(NewDisk /*disk*/) override {
        co_return fail(Code::kUnsupported, "this node takes no further disks");
    }
    runtime::Task<Result<void>> accept(base::DiskId /*disk*/) override { return watch_->accept(); }

  private:
    runtime::Disk* disk_;
    shards::Store* store_;
    disks::Watch* watch_;
    base::NodeId node_;
};

}  // namespace hamster::node
