// Checks the rules that hold between rows after every command, by computing counters and indexes
// again from the primary rows. For tests and fuzzers.
#pragma once

#include <algorithm>
#include <bit>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/encoding.h"
#include "base/partitions.h"
#include "kv/store.h"
#include "meta/apply/handlers.h"
#include "meta/schema/disks.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/layout.h"
#include "meta/schema/limits.h"
#include "meta/testing/usage_rules.h"
#include "proto/records.pb.h"
#include "proto/transfer.pb.h"

namespace hamster::meta::testing {

class RowRules {
  public:
    explicit RowRules(const kv::Store& store) {
        const auto snapshot = store.snapshot();
        const auto it = snapshot->iterate();
        for (it->seek(""); it->valid() && flaw_.empty(); it->next()) {
            take(static_cast<Table>(it->key().front()), std::string(it->key().substr(1)),
                 std::string(it->value()));
        }
        if (flaw_.empty()) judge();
        if (flaw_.empty()) flaw_ = flaw_of_usage(*snapshot);
    }
    // Empty: all of it holds. Else what does not, for people.
    [[nodiscard]] const std::string& flaw() const { return flaw_; }

  private:
    using Counts = std::map<std::string, std::uint64_t>;

    void require(bool holds, const char* what, const std::string& id = {}) {
        if (holds || !flaw_.empty()) return;
        flaw_ = std::string(what) + " " + base::hex_encode(base::as_bytes(id));
    }
    template <class Message>
    Message parse(const std::string& value, const char* what) {
        Message message;
        require(message.ParseFromString(value), what);
        return message;
    }
    void count(const proto::Part& part) {
        if (!part.blob_id().empty()) ++references_[part.blob_id()];
    }

    void take(Table table, const std::string& row, const std::string& value) {
        switch (table) {
            case Table::kBucketByName: {
                const auto bucket = parse<proto::Bucket>(value, "bucket");
                if (bucket.has_policy()) know_policies_.insert(bucket.bucket_id());
                if (bucket.has_acls()) know_acls_.insert(bucket.bucket_id());
                if (bucket.has_compression()) {
                    known_modes_[bucket.bucket_id()] = bucket.compression().mode();
                }
                if (bucket.records_reads()) know_reads_.insert(bucket.bucket_id());
                return;
            }
            case Table::kBucketById:
                buckets_.insert(row);
                return;
            case Table::kBucketSetting:
                return take_setting(row, value);
            case Table::kUndoWindow:
                windows_.insert(row);
                return;
            case Table::kPastSettings:
                have_past_.insert(row.substr(0, 16));
                return;
            case Table::kVersion:
                return take_version(row, parse<proto::Version>(value, "version"));
            case Table::kCurrent:
                shown_.insert(row);
                return;
            case Table::kBucketCounters:
                counters_[row] = parse<proto::BucketCounters>(value, "counters");
                return;
            case Table::kPart:
                return count(parse<proto::Part>(value, "part"));
            case Table::kBlob:
                live_[row.substr(2)] = parse<proto::Blob>(value, "blob");
                return;
            case Table::kGarbage:
                return take_garbage(row.substr(2), parse<proto::Garbage>(value, "garbage"));
            case Table::kGarbageByAge:
                ages_[row.substr(2 + sizeof(std::uint64_t))] = base::get_be64(row.data() + 2);
                return;
            case Table::kMasterKey:
                masters_[row] = parse<proto::MasterKey>(value, "master key");
                for (const auto& version : masters_[row].versions()) {
                    if (!version.outside().empty()) continue;
                    secrets_.emplace(master_key_row(row), version.secret());
                }
                return;
            case Table::kCredential:
                secrets_.emplace(credential_row(row),
                                 parse<proto::Credential>(value, "credential").secret());
                return;
            case Table::kBackupPlan: {
                const auto plan = parse<proto::BackupPlan>(value, "backup plan");
                return take_sealed(backup_plan_row(row), plan.sealed_secrets(), plan.secret());
            }
            case Table::kBackupRestore: {
                const auto one = parse<proto::BackupRestore>(value, "restore from a backup");
                return take_sealed(backup_restore_row(row), one.sealed_secrets(), one.secret());
            }
            case Table::kRemote: {
                const auto remote = parse<proto::Remote>(value, "remote");
                return take_sealed(remote_row(row), remote.sealed_secret(), remote.secret());
            }
            case Table::kEntity:
                return take_sign_in(row, parse<proto::Entity>(value, "entity").sign_in());
            case Table::kDegraded:
                degraded_.insert(row.substr(2));
                return;
            case Table::kNarrowed:
                narrowed_.insert(row.substr(2));
                return;
            case Table::kLostBlob:
                lost_.insert(row.substr(2));
                return;
            case Table::kAlias:
                aliases_[row.substr(2)] = value;
                return;
            case Table::kGeometry:
                geometries_[row] = parse<proto::GeometryCount>(value, "geometry");
                return;
            case Table::kBlobsHeld:
                held_[row] = parse<proto::BlobsHeld>(value, "held").blobs();
                return;
            case Table::kLayout:
                return take_partition(row, value);
            case Table::kNode:
                return take_node(row, parse<proto::Node>(value, "node"));
            case Table::kNodeByName:
                named_[row] = value;
                return;
            case Table::kRemovedNode:
                removed_.insert(row);
                return;
            case Table::kSystem:
                return take_system(row, value);
            default:
                return;
        }
    }
    void take_setting(const std::string& row, const std::string& value) {
        const auto setting = parse<proto::BucketSetting>(value, "setting");
        if (setting.has_compression()) modes_[row.substr(0, 16)] = setting.compression().mode();
        if (has_acls(setting)) {
            have_acls_.insert(row.substr(0, 16));
        }
        set_up_.insert(row.substr(0, row.size() - sizeof(std::uint32_t)));
        if (row.back() == proto::BucketSetting::kLifecycle) expire_.insert(row.substr(0, 16));
        if (row.back() == proto::BucketSetting::kAuditReads)
            record_reads_.insert(row.substr(0, 16));
        if (row.back() == proto::BucketSetting::kPolicy) have_policies_.insert(row.substr(0, 16));
    }
    // A row has no secret if a restore has brought it back, or if it is of a restore that has
    // ended.
    void take_sealed(const std::string& row, const std::string& sealed, std::uint32_t secret) {
        if (!sealed.empty()) secrets_.emplace(row, secret);
    }
    void take_sign_in(const std::string& row, const proto::SignIn& sign_in) {
        if (sign_in.sealed_secret().empty()) return;
        secrets_.emplace(table_prefix(Table::kEntity) + row, sign_in.secret());
    }
    void take_system(const std::string& row, const std::string& value) {
        if (row == "layout") layout_ = parse<proto::Layout>(value, "layout");
        if (row == "counted") counted_ = parse<proto::CountedBlobs>(value, "counted").last();
        if (row == "trust") trust_ = parse<proto::Trust>(value, "trust");
        if (row == "secret") secret_ = parse<proto::ClusterSecret>(value, "secret");
        if (row == "rotation") rotation_ = parse<proto::Rotation>(value, "rotation");
        if (row != "alerts") return;
        const auto alerts = parse<proto::AlertDestinations>(value, "alerts");
        for (const auto& one : alerts.destinations()) {
            take_sealed(system_row(row), one.sealed_secrets(), one.secret());
        }
    }
    // Rows are newest first, but for the null version, whose place its order says.
    void take_version(const std::string& row, const proto::Version& version) {
        for (const auto& part : version.parts()) count(part);
        ++versions_[row.substr(0, 16)];
        const std::string key = row.substr(0, row.size() - 16);
        const bool is_null = version.version_id() == std::string(16, '\0');
        Newest& newest = newest_[key];
        const std::string& order = is_null ? version.order() : version.version_id();
        if (is_null) require(version.noncurrent() == (order < newest.order), "noncurrent", row);
        if (order > newest.order) newest = {order, version.delete_marker()};
    }
    void judge_versions() {
        Counts objects;
        std::set<std::string> shown;
        for (const auto& [row, newest] : newest_) {
            std::string_view rest = std::string_view(row).substr(16);
            const auto key = unescape_key(rest);
            require(key.has_value(), "key", row);
            if (newest.is_marker || !key) continue;
            shown.insert(row.substr(0, 16) + *key);
            ++objects[row.substr(0, 16)];
        }
        require(shown == shown_, "listing rows");
        require(know_policies_ == have_policies_, "policies of buckets");
        require(std::ranges::includes(windows_, have_past_), "past settings without a window");
        require(know_acls_ == have_acls_, "buckets with ACLs");
        require(known_modes_ == modes_, "compression of buckets");
        require(know_reads_ == record_reads_, "buckets that record reads");
        for (const auto& [bucket, counters] : counters_) {
            require(counters.has_lifecycle() == expire_.contains(bucket), "lifecycle", bucket);
            require(counters.versions() == versions_[bucket], "count of versions", bucket);
            require(counters.objects() == objects[bucket], "count of objects", bucket);
        }
    }
    void take_garbage(const std::string& id, const proto::Garbage& garbage) {
        garbage_[id] = garbage.blob();
        since_[id] = garbage.since_ms();
    }
    void take_partition(const std::string& row, const std::string& value) {
        auto places = parse_partition_disks(value);
        require(places.has_value(), "partition", row);
        if (places) places_[row] = std::move(*places);
    }
    void take_node(const std::string& row, const proto::Node& node) {
        require(node.node_id() == row, "a node's row", row);
        names_[node.name()] = row;
        require(!disks_error(node), "the disks of", row);
        for (const proto::Disk& disk : disks_of(node)) {
            require(disk_ids_.insert(disk.disk_id()).second, "a disk of two nodes", disk.disk_id());
        }
        if (node.replaces().empty()) return;
        require(replaced_.insert(node.replaces()).second, "replaced twice", node.replaces());
    }

    void judge() {
        judge_references();
        judge_versions();
        judge_blobs();
        judge_counts();
        judge_seals();
        judge_secrets();
        judge_layout();
        require(names_ == named_, "names");
        for (const auto& id : set_up_) require(buckets_.contains(id), "settings of nothing", id);
        for (const auto& [name, id] : names_) require(!removed_.contains(id), "removed", id);
    }
    // Parts name a re-encoded blob by its logical id, and the alias leads to it.
    void judge_references() {
        Counts counted;
        std::map<std::string, std::string> aliases;
        for (const auto& [id, blob] : live_) {
            const std::string& name = blob.logical().empty() ? id : blob.logical();
            counted[name] += blob.references();
            if (!blob.logical().empty()) aliases[name] = id;
            require(!garbage_.contains(id), "live and garbage", id);
        }
        require(counted == references_, "references");
        require(aliases == aliases_, "aliases");
        for (const auto& [name, id] : aliases_) require(!live_.contains(name), "two of", name);
    }
    void judge_blobs() {
        for (const auto& [id, blob] : live_) {
            const bool is_lost = is_accepted_as_lost(blob);
            require(lost_.contains(id) == is_lost, "lost", id);
            require(degraded_.contains(id) == (blob.missing() != 0 && !is_lost), "degraded", id);
            require(narrowed_.contains(id) == blob.is_narrowed(), "narrowed", id);
            const std::uint32_t missing = static_cast<std::uint32_t>(std::popcount(blob.missing()));
            require(blob.missing() >> width_of(blob) == 0, "missing slots beyond", id);
            require(blob.placed() || missing == 0, "missing and not placed", id);
            require(width_of(blob) - missing >= std::min(blob.k() + 1, width_of(blob)), "few", id);
            require(!blob.placed() || blob.holder().empty(), "placed with a holder", id);
        }
        // Garbage from below level 4 has no age.
        for (const auto& [id, since_ms] : ages_) {
            require(since_.contains(id) && since_.at(id) == since_ms, "age of garbage", id);
        }
        for (const std::string& id : degraded_) require(live_.contains(id), "degraded", id);
        for (const std::string& id : narrowed_) require(live_.contains(id), "narrowed", id);
        for (const std::string& id : lost_) require(live_.contains(id), "lost", id);
    }
    // What is encrypted can be opened, and every version of a key knows how much needs it.
    void judge_seals() {
        std::map<std::pair<std::string, std::uint32_t>, std::uint64_t> bodies;
        for (const auto& [id, blob] : live_) {
            if (!blob.has_seal() || blob.seal().is_clients()) continue;
            ++bodies[{blob.seal().master(), blob.seal().version()}];
        }
        for (const auto& [name, key] : masters_) {
            for (const auto& version : key.versions()) {
                const auto counted = bodies.extract({name, version.number()});
                require(version.bodies() == (counted ? counted.mapped() : 0), "sealed", name);
            }
        }
        require(bodies.empty(), "bodies without a master key");
        for (const auto& [id, blob] : garbage_) require(!blob.has_seal(), "sealed garbage", id);
    }
    // What is sealed under the secret before is behind the place that a rotation has come to.
    void judge_secrets() {
        if (trust_) secrets_.emplace(system_row("trust"), trust_->secret());
        const bool is_resealing =
            rotation_ && rotation_->what() == proto::Rotation::SECRET && rotation_->is_in_use();
        for (const auto& [row, secret] : secrets_) {
            // The trust is passed last, although rows of targets and remotes sort behind it.
            const bool may_be_old =
                is_resealing && (row > rotation_->resealed_to() || row == system_row("trust"));
            const bool is_old = may_be_old && secret + 1 == secret_.number();
            require(secret == secret_.number() || is_old, "sealed under another secret", row);
        }
    }
    // Each node is counted for what it holds once there is a founder, each geometry once there is
    // a layout; before it, that of blobs up to the one that the counting has reached.
    void judge_counts() {
        Counts held;
        std::map<std::string, proto::GeometryCount> geometries;
        const auto add = [&](const std::string& id, const proto::Blob& blob) {
            if (is_accepted_as_lost(blob)) return;
            if (trust_ && !blob.placed()) {
                ++held[blob.holder().empty() ? trust_->founder() : blob.holder()];
            }
            const std::string place = blob_row(*base::BlobId::from_bytes(id)).substr(1);
            if (!layout_ && place > counted_) return;
            auto& count = geometries[geometry_row({static_cast<std::uint16_t>(blob.k()),
                                                   static_cast<std::uint16_t>(blob.m())})
                                         .substr(1)];
            count.set_blobs(count.blobs() + 1);
            count.set_bytes(count.bytes() + blob.size());
        };
        for (const auto& [id, blob] : live_) add(id, blob);
        for (const auto& [id, blob] : garbage_) add(id, blob);
        require(!layout_ || counted_.empty(), "counted beside a layout");
        require(held == held_, "blobs held");
        require(geometries.size() == geometries_.size(), "geometries");
        for (const auto& [row, count] : geometries) {
            const auto& kept = geometries_[row];
            require(kept.blobs() == count.blobs() && kept.bytes() == count.bytes(), "count", row);
        }
    }
    void judge_layout() {
        const proto::Layout layout = layout_ ? *layout_ : first_layout();
        require(layout.k() >= 1 && layout.k() + layout.m() <= layout.width(), "profile");
        require(places_.size() == base::partitions() || layout.width() == 1, "no row, but slots");
        std::uint32_t unsettled = 0;
        for (const auto& [row, places] : places_) {
            require(places.nodes.size() == layout.width(), "width of", row);
            require(places.version >= 1 && places.version <= layout.version(), "version of", row);
            unsettled += places.sources.empty() ? 0 : 1;
        }
        require(unsettled == layout.unsettled(), "unsettled");
        for (const auto* blobs : {&live_, &garbage_}) {
            for (const auto& [id, blob] : *blobs) {
                if (is_accepted_as_lost(blob)) continue;
                require(!layout_ || width_of(blob) <= layout.width(), "too wide", id);
            }
        }
    }

    struct Newest {
        std::string order;
        bool is_marker = false;
    };

    std::string flaw_;
    std::map<std::string, Newest> newest_;  // by bucket and escaped key
    std::set<std::string> shown_;           // by bucket and key
    std::map<std::string, proto::BucketCounters> counters_;
    Counts versions_;  // by bucket
    Counts references_;
    std::map<std::string, proto::Blob> live_;
    std::map<std::string, proto::Blob> garbage_;
    Counts since_;  // of it
    Counts ages_;
    std::set<std::string> degraded_;
    std::set<std::string> narrowed_;
    std::set<std::string> lost_;
    std::map<std::string, proto::MasterKey> masters_;
    std::set<std::pair<std::string, std::uint32_t>> secrets_;  // by row: what seals it
    proto::ClusterSecret secret_;
    std::optional<proto::Rotation> rotation_;
    std::map<std::string, std::string> aliases_;
    std::map<std::string, proto::GeometryCount> geometries_;
    Counts held_;
    std::map<std::string, PartitionDisks> places_;
    std::optional<proto::Layout> layout_;
    std::string counted_;
    std::optional<proto::Trust> trust_;
    std::map<std::string, std::string> names_;
    std::map<std::string, std::string> named_;
    std::set<std::string> removed_;
    std::set<std::string> buckets_;        // by id
    std::set<std::string> set_up_;         // buckets with settings
    std::set<std::string> expire_;         // buckets with lifecycle rules
    std::set<std::string> have_policies_;  // buckets, by their settings
    std::set<std::string> have_acls_;      // the same two of ACLs
    std::set<std::string> windows_;
    std::set<std::string> have_past_;
    std::set<std::string> know_acls_;
    std::map<std::string, int> modes_;  // and of compression
    std::map<std::string, int> known_modes_;
    std::set<std::string> know_reads_;
    std::set<std::string> record_reads_;
    std::set<std::string> know_policies_;  // the same, by their own rows
    std::set<std::string> disk_ids_;
    std::set<std::string> replaced_;
};

// Empty: the rows of the store add up. Else what does not.
inline std::string flaw_of_rows(const kv::Store& store) { return RowRules(store).flaw(); }

}  // namespace hamster::meta::testing
