#include "admin/call.h"

#include "admin/backend.h"

namespace hamster::admin {

Call::Call(Backend* node) : facts(node->facts), control(node->control), metadata(node->metadata) {}
ClusterCall::ClusterCall(Backend* node) : Call(node), cluster(node->cluster) {}
KeysCall::KeysCall(Backend* node) : ClusterCall(node), key_ring(node->key_ring) {}
BackupCall::BackupCall(Backend* node) : ClusterCall(node), backup(node->backup) {}
BackupRestoreCall::BackupRestoreCall(Backend* node)
    : TransferCall(node), restorer(node->restorer) {}
MetricsCall::MetricsCall(Backend* node) : ClusterCall(node), recorder(node->recorder) {}
JobsCall::JobsCall(Backend* node) : ClusterCall(node), runner(node->runner) {}
TraceCall::TraceCall(Backend* node) : ClusterCall(node), trace(node->trace) {}
UsersCall::UsersCall(Backend* node) : Call(node), identities(node->identities), root(node->root) {}
RepairCall::RepairCall(Backend* node)
    : Call(node), reconciler(node->reconciler), key_ring(node->key_ring) {}
DiskCall::DiskCall(Backend* node) : ClusterCall(node), disks(node->disks), alarms(node->alarms) {}
FeedCall::FeedCall(Backend* node) : Call(node), feed(node->feed) {}
AlertCall::AlertCall(Backend* node) : FeedCall(node), alerter(node->alerter) {}
EventsCall::EventsCall(Backend* node)
    : Call(node), state(node->state), waiting_readers(node->waiting_readers) {}
TransferCall::TransferCall(Backend* node) : ClusterCall(node), transfers(node->transfers) {}

}  // namespace hamster::admin
