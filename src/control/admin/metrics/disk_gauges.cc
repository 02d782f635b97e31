#include "admin/metrics/disk_gauges.h"

#include "admin/backend.h"
#include "admin/ops/disks/disk_status.h"

namespace hamster::admin {

namespace {

using ToldDisk = const proto::DiskHealth&;

std::vector<proto::DiskHealth> disks_if_started(const Backend& node) {
    return node.has_started() ? node.disks->health() : std::vector<proto::DiskHealth>();
}

template <class Value>
auto of_each_disk(const Backend* node, Value value, bool also_if_down = false) {
    return [=](base::SeriesSink& out) {
        for (ToldDisk one : disks_if_started(*node)) {
            if (!also_if_down && is_out_of_use(one)) continue;
            out.add({name_of_disk(node->facts.name, one.disk().number())},
                    static_cast<double>(value(one)));
        }
    };
}

}  // namespace

void register_disk_gauges(const Backend* node) {
    node->metrics->collect_gauges("hamster_node_disk_down",
                                  "1 while this disk has failed, hangs or is missing", {"disk"},
                                  of_each_disk(node, is_out_of_use, true));
    node->metrics->collect_gauges("hamster_node_disk_degraded", "1 while this disk counts as dying",
                                  {"disk"}, of_each_disk(node, [](ToldDisk disk) {
                                      return disk.state() == proto::DiskHealth::DEGRADED;
                                  }));
    node->metrics->collect_gauges(
        "hamster_node_disk_free_bytes", "Free bytes of this disk", {"disk"},
        of_each_disk(node, [](ToldDisk disk) { return disk.free_bytes(); }));
    node->metrics->collect_gauges(
        "hamster_node_disk_total_bytes", "Size of this disk", {"disk"},
        of_each_disk(node, [](ToldDisk disk) { return disk.total_bytes(); }));
    node->metrics->collect_gauges(
        "hamster_node_disk_stored_bytes", "Bytes of the shards on this disk", {"disk"},
        of_each_disk(node, [](ToldDisk disk) { return disk.repair().held().bytes(); }));
    node->metrics->collect_gauges(
        "hamster_node_disk_info", "1 for each disk, with the device on which it was seen last",
        {"disk", "device"}, [node](base::SeriesSink& out) {
            for (ToldDisk one : disks_if_started(*node)) {
                out.add({name_of_disk(node->facts.name, one.disk().number()), one.disk().device()},
                        1);
            }
        });
    node->metrics->collect_gauges(
        "hamster_mirrors_lacking",
        "Copies of its metadata that this node wants on its own disks, and lacks", {},
        [node](base::SeriesSink& out) {
            if (!node->has_started()) return;
            const auto mirrors = node->disks->mirrors().value_or(proto::MirrorHealth());
            out.add({}, mirrors.wanted() - std::min(mirrors.wanted(), mirrors.current()));
        });
}

}  // namespace hamster::admin
