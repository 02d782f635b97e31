// Prepares a data directory: init_data_dir() creates ("founds") a cluster, and join_data_dir()
// joins one. The cluster's level is its format version, and the floor is the lowest level at which
// a node serves. To "seal" a secret is to encrypt it. Only a node with several directories has
// labels, the files that identify its disks.
#include <algorithm>
#include <utility>

#include "admin/ops/disks/disk_status.h"
#include "base/log.h"
#include "base/reason.h"
#include "cluster/identity/copy_files.h"
#include "cluster/identity/epoch.h"
#include "cluster/membership/join.h"
#include "cluster/trust/secrets.h"
#include "cluster/trust/trust.h"
#include "keys/key_ring.h"
#include "meta/schema/limits.h"
#include "meta/schema/node_rules.h"
#include "node/addresses.h"
#include "node/disks/open_disk.h"
#include "node/disks/rules.h"
#include "node/node.h"
#include "node/saved_flags.h"
#include "node/sealing.h"
#include "node/self.h"

namespace hamster::node {

using runtime::Task;

namespace {

proto::ClusterInfo cluster_info(const Identity& identity) {
    proto::ClusterInfo info;
    info.set_cluster_id(std::string(identity.cluster.view()));
    info.set_format(meta::kFirstLevel);
    return info;
}

// An init that was interrupted may have left a log without its first command.
Task<Result<void>> make_sure_it_is_founded(meta::Group* group, Identity identity) {
    CO_TRY_ASSIGN(const meta::View view, co_await group->view());
    auto cluster = view.cluster();
    if (cluster) {
        if (cluster->cluster_id() == identity.cluster.view()) co_return Result<void>{};
        co_return fail(Code::kInvalid, "the metadata belongs to another cluster");
    }
    if (cluster.error().code != Code::kNotFound) co_return std::unexpected(cluster.error());
    proto::Command command;
    *command.mutable_found_cluster()->mutable_info() = cluster_info(identity);
    CO_TRY_ASSIGN(const proto::Answer answer, co_await group->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kInvalid, answer.detail());
    co_return Result<void>{};
}

// An interrupted init may also have left out this command. Several disks need their format level at
// once; otherwise it rises later by itself.
Task<Result<void>> make_sure_of_level(meta::Replica* group, std::uint32_t level) {
    if (group->level() >= level) co_return Result<void>{};
    proto::Command command;
    command.mutable_raise_level()->set_level(level);
    command.mutable_raise_level()->set_release(std::string(meta::release_of(level)));
    CO_TRY_ASSIGN(const proto::Answer answer, co_await group->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kInvalid, answer.detail());
    co_return Result<void>{};
}

// Runs before the directory is complete, so a store gets these settings only once. If another
// command has begun the directory, the one that finishes it decides. A store is "like MinIO" if
// `hamster server` creates it, and then gets MinIO's defaults.
Task<Result<void>> set_first_settings(meta::Group* group, bool is_like_minio) {
    CO_TRY_ASSIGN(const proto::ClusterSettings now, group->local_view().settings());
    if (now.has_folders_as_buckets() == is_like_minio) co_return Result<void>{};
    proto::Command command;
    proto::ClusterSettings* const settings =
        command.mutable_set_cluster_settings()->mutable_settings();
    if (is_like_minio) settings->add_cors_origins("*");
    settings->set_allows_public_policies(is_like_minio);
    settings->set_drops_first_slash(is_like_minio);
    settings->set_has_folders_as_buckets(is_like_minio);
    CO_TRY_ASSIGN(const proto::Answer answer, co_await group->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kInvalid, answer.detail());
    co_return Result<void>{};
}

// Pins the erasure coding profile (k+m) as `hamster set-profile` does, before the first object
// comes.
Task<Result<void>> set_first_profile(meta::Group* group, std::string profile) {
    CO_TRY_ASSIGN(const proto::Layout layout, group->local_view().layout());
    if (layout.pinned() == profile) co_return Result<void>{};
    proto::Command command;
    command.mutable_set_profile()->set_pinned(profile);
    CO_TRY_ASSIGN(const proto::Answer answer, co_await group->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kInvalid, answer.detail());
    co_return Result<void>{};
}

// What `hamster encrypt` does, before the first object comes.
Task<Result<void>> encrypt_from_the_start(meta::Group* group, keys::KeyRing* ring) {
    CO_TRY_ASSIGN(auto viewed, co_await group->view());
    CO_TRY(co_await ring->prepare(viewed));
    proto::Command command;
    command.mutable_set_encryption()->mutable_encryption()->set_is_on(true);
    CO_TRY_ASSIGN(const proto::Answer answer, co_await group->propose(std::move(command)));
    if (answer.status() != proto::Answer::OK) co_return fail(Code::kInvalid, answer.detail());
    co_return Result<void>{};
}

Task<Result<void>> found_meta(runtime::World* control, crypto::KeySource* keys, Options options,
                              Identity identity, cluster::Secrets* files, proto::Node self) {
    const crypto::SecretRing* const secrets = files->ring();
    base::Metrics metrics;
    const proto::ClusterInfo info = cluster_info(identity);
    options.meta.cluster = identity.cluster;
    options.meta.self = identity.node;
    CO_TRY_ASSIGN(
        const std::unique_ptr<meta::Replica> group,
        co_await meta::open_group(control, std::string(kMetaDir), options.meta, &info, &metrics));
    auto founded = co_await make_sure_it_is_founded(group.get(), identity);
    if (founded && (has_labels(options) || identity.is_like_minio))
        founded = co_await make_sure_of_level(group.get(), options.meta.level);
    if (founded) {
        founded = co_await cluster::found_trust(control, keys, group.get(), secrets,
                                                cluster::KeySealing{files->file_key()},
                                                identity.cluster, std::move(self));
    }
    if (founded) founded = co_await set_first_settings(group.get(), identity.is_like_minio);
    if (founded) founded = co_await set_first_profile(group.get(), options.first_profile);
    if (founded && options.key_wrappers.present != nullptr) {
        keys::KeyRing ring(group.get(), keys, secrets, options.key_wrappers, control);
        founded = co_await encrypt_from_the_start(group.get(), &ring);
    }
    co_await group->stop();
    co_return founded;
}

// An init that was interrupted may have made the cluster secret, the key that all members share,
// and sealed the CA's key under it.
Task<Result<std::unique_ptr<cluster::Secrets>>> found_secret(runtime::World* control,
                                                             crypto::KeySource* keys,
                                                             const Options* options) {
    runtime::Disk* const disk = &control->disk;
    const auto old = co_await cluster::read_secret_file(disk, std::string(kSecretFile));
    if (!old && old.error().code == Code::kNotFound) {
        CO_TRY_ASSIGN(const auto sealing, co_await first_sealing(control, keys, options));
        CO_TRY(co_await cluster::Secrets::store(
            disk, cluster::make_secret_file(keys, sealing.key, keys->key()), std::nullopt));
    }
    auto secrets = co_await cluster::Secrets::load(disk, keys, unsealer_of(control, *options));
    if (secrets && (*secrets)->is_locked())
        co_return fail(Code::kUnavailable, "it cannot open " + (*secrets)->ring()->why_locked());
    co_return secrets;
}

Task<Result<void>> found_shards(runtime::World* control, const Options* options) {
    if (has_labels(*options))
        co_return Result<void>{};  // each disk gets its store when it is opened
    base::Metrics metrics;
    CO_TRY_ASSIGN(
        const std::unique_ptr<shards::Store> store,
        co_await shards::Store::open(control, std::string(kShardsDir), options->shards, &metrics));
    co_await store->stop();
    co_return Result<void>{};
}

// The first label of the machine's name, or an empty string if that is no valid node name.
std::string name_of_host(const Options& options) {
    constexpr std::size_t kLongest = meta::kMaxLabelBytes - 5;  // for unique_default_name()
    const std::string& host = options.host.empty() ? options.hostname : options.host;
    const std::string name = host.substr(0, std::min(host.find('.'), kLongest));
    const bool is_address = name.find_first_not_of("0123456789") == std::string::npos;
    return meta::is_label(name) && !is_address && !name.starts_with('-') ? name : "";
}

// A name with a part of the node id, for a machine whose name another member already has.
std::string unique_default_name(const Options& options, const base::NodeId& node) {
    const std::string host = name_of_host(options);
    return host.empty() ? node.hex().substr(0, 8) : host + "-" + node.hex().substr(0, 4);
}

// Not for nodes that form a cluster from a list of peers: they cannot know each other's names.
void prefer_name_of_host(const Options& options, proto::Node* self) {
    const std::string host = name_of_host(options);
    if (options.name.empty() && options.peers.addresses.empty() && !host.empty())
        self->set_name(host);
}

// A new member registers all its disks at once, so that they enter the layout (the table that
// assigns shards to disks) in one change.
void bring_disks(const Options& options, const base::NodeId& node, proto::Node* self) {
    if (!has_labels(options)) return;
    const std::vector<disks::Member> members = members_of(options, node);
    if (members.size() == 1) return;
    self->clear_capacity_bytes();
    for (proto::Disk& disk : changed_disk_rows(rows_of(members, options), *self)) {
        self->set_capacity_bytes(self->capacity_bytes() + disk.capacity_bytes());
        self->set_last_disk_number(disk.number());
        *self->add_disks() = std::move(disk);
    }
    const std::vector<admin::DiskStatus> brought = admin::disks_in_row(*self);
    if (admin::unchecked_disks(brought).empty()) return;
    for (const std::string& note : admin::shared_device_notes(brought))
        LOG_WARN("disks", "{}", note);
}

}  // namespace

Result<proto::Node> describe_self(runtime::World* control, const Options& options,
                                  base::NodeId node, const proto::Node* before) {
    proto::Node self;
    if (before != nullptr) self = *before;
    self.set_node_id(std::string(node.view()));
    // The node was renamed for a replacement that may never have joined. It gets its name back if
    // no other member has it.
    self.set_name(cluster::without_retired_mark(self.name(), node));
    if (!options.name.empty()) self.set_name(options.name);
    if (self.name().empty()) self.set_name(unique_default_name(options, node));
    TRY_ASSIGN(*self.mutable_address(), advertised_address(options, self.address()));
    if (options.zone) self.set_zone(*options.zone);
    if (options.capacity_bytes != 0) self.set_capacity_bytes(options.capacity_bytes);
    if (before == nullptr) bring_disks(options, node, &self);
    if (self.capacity_bytes() == 0) {
        TRY_ASSIGN(const runtime::DiskSpace space, control->disk.space());
        self.set_capacity_bytes(space.total_bytes);
    }
    if (!options.hostname.empty()) self.set_host(options.hostname);
    if (!options.host.empty()) self.set_host(options.host);
    self.set_version(options.release);
    // Applying a command rejects "[::]" as a host, and that cannot change, because all releases
    // must apply alike.
    constexpr std::string_view kAllOfIp6 = "[::]:";
    self.set_s3_address(options.s3_address.starts_with(kAllOfIp6)
                            ? "0.0.0.0:" + options.s3_address.substr(kAllOfIp6.size())
                            : options.s3_address);
    return self;
}

Task<Result<Identity>> init_data_dir(runtime::World* control, crypto::KeySource* keys,
                                     Options options) {
    CO_TRY(options.may_found);
    CO_TRY_ASSIGN(Identity identity, co_await begin_init(control, options.meta.level));
    identity.is_like_minio = options.founds_like_minio;
    identity.has_labels = has_labels(options);
    if (options.fit_to_disk) {
        CO_TRY_ASSIGN(const runtime::DiskSpace space, control->disk.space());
        fit_to_disk(&options, space.total_bytes);
    }
    CO_TRY_ASSIGN(auto secrets, co_await found_secret(control, keys, &options));
    CO_TRY_ASSIGN(proto::Node self, describe_self(control, options, identity.node, nullptr));
    prefer_name_of_host(options, &self);
    CO_TRY(co_await save_first_host(&control->disk, self, options.host));
    CO_TRY(co_await found_meta(control, keys, options, identity, secrets.get(), std::move(self)));
    CO_TRY(co_await found_shards(control, &options));
    CO_TRY(co_await finish_init(&control->disk, identity, !options.peers.addresses.empty()));
    co_return identity;
}

namespace {

// A node that joins a copy of a cluster is a copy too, and like it sends nothing to other systems
// (cluster/identity/copy_guard.h).
Task<Result<void>> inherit_provenance(runtime::Disk* disk, std::uint32_t of_member) {
    if (of_member == std::to_underlying(rpc::Provenance::kOriginal))
        return cluster::mark_original(disk);
    if (of_member == std::to_underlying(rpc::Provenance::kCopied))
        return cluster::mark_copy(disk, "");
    return cluster::mark_isolated(disk);
}

Task<Result<void>> store_join_grant(runtime::World* control, crypto::KeySource* keys,
                                    cluster::JoinGrant grant, crypto::SigningKey key,
                                    cluster::KeySealing sealing) {
    runtime::Disk* const disk = &control->disk;
    const auto to_file = [keys, &sealing](const crypto::Key256& secret) {
        return cluster::make_secret_file(keys, sealing.key, secret);
    };
    CO_TRY(co_await cluster::Secrets::store(disk, to_file(grant.secret),
                                            grant.other_secret.transform(to_file)));
    CO_TRY(co_await inherit_provenance(disk, grant.known_members.provenance()));
    grant.known_members.clear_provenance();
    grant.known_members.clear_is_like_minio();
    proto::Epoch epoch;
    epoch.mutable_steps()->Swap(grant.known_members.mutable_epoch());
    if (!epoch.steps().empty()) {
        CO_TRY(co_await cluster::store_epoch(disk, std::move(epoch)));
    }
    CO_TRY(co_await cluster::store_known_members(disk, std::move(grant.known_members)));
    cluster::Credentials credentials{std::move(grant.ca), std::move(grant.certificate),
                                     std::move(key), std::move(grant.other_ca)};
    auto stored =
        co_await cluster::store_credentials(control, keys, std::move(credentials), sealing);
    co_return stored;
}

}  // namespace

Task<Result<Identity>> join_data_dir(runtime::World* control, crypto::KeySource* keys,
                                     Options options, std::string token) {
    CO_TRY_ASSIGN(const crypto::JoinToken decoded, crypto::decode(token));
    CO_TRY_ASSIGN(Identity identity,
                  co_await begin_join(control, decoded.claims.cluster, options.meta.level));
    if (options.fit_to_disk) {
        CO_TRY_ASSIGN(const runtime::DiskSpace space, control->disk.space());
        fit_to_disk(&options, space.total_bytes);
    }
    CO_TRY_ASSIGN(proto::Node self, describe_self(control, options, identity.node, nullptr));
    const std::string fallback_name = self.name();
    prefer_name_of_host(options, &self);
    auto free = control->network.check_free(listen_address(options, self.address()));
    if (!free) co_return fail(std::move(free).error(), "the cluster address (-listen)");
    CO_TRY_ASSIGN(cluster::KeySealing sealing, co_await first_sealing(control, keys, &options));
    const cluster::Unsealer unsealer = unsealer_of(control, options);
    if (!unsealer.root_pairs.empty()) sealing.root = unsealer.root_pairs.front();
    CO_TRY_ASSIGN(auto key, co_await cluster::load_or_create_key(control, keys, unsealer, sealing));
    // All local steps that can fail come before the token is used.
    CO_TRY(co_await found_shards(control, &options));
    CO_TRY(co_await control->disk.make_dir(std::string(kMetaDir)));
    auto saved = co_await save_first_host(&control->disk, self, options.host);
    if (saved && !options.host.empty()) {
        saved = co_await runtime::write_file(&control->disk,
                                             fmt::format("{}/{}", kMetaDir, kNeverRunFile), "\n");
    }
    CO_TRY(saved);
    cluster::JoinOptions join_options{options.replaces, !options.accepts_less_redundancy,
                                      sealing.key.has_value()};
    auto joined = co_await cluster::join(control, decoded, key, self, join_options);
    // Retries with the unique name, since a member may have the host's name. Any other refusal just
    // repeats.
    if (!joined && joined.error().code == Code::kDenied && self.name() != fallback_name) {
        self.set_name(fallback_name);
        saved = co_await save_first_host(&control->disk, self, options.host);
        CO_TRY(saved);
        joined =
            co_await cluster::join(control, decoded, key, std::move(self), std::move(join_options));
    }
    if (!joined && joined.error().reason == Reason::kNeedsMasterKey) {
        // This key has been on the disk in clear, so the next attempt must make another one.
        CO_TRY(co_await control->disk.remove(std::string(cluster::kNodeKeyFile)));
        CO_TRY(co_await control->disk.sync_dir(""));
    }
    CO_TRY(joined);
    if (!joined->survives_less.empty()) LOG_WARN("cluster", "{}", joined->survives_less);
    if (joined->known_members.nodes_size() == 2 && options.replaces.empty() &&
        options.peers.addresses.size() < 3) {
        LOG_WARN("cluster",
                 "the cluster has two nodes now, and needs both: while one is down, the other "
                 "answers 503. Add a third node");
    }
    identity.is_like_minio = joined->known_members.is_like_minio();
    identity.has_labels = has_labels(options);
    identity.format = std::max(identity.format, joined->known_members.level());
    // The other members of a cluster below the floor have not sealed their files either.
    if (identity.format < meta::kFloorLevel) sealing = {};
    // A release that knows nothing of labels must refuse the directory.
    if (has_labels(options)) identity.format = std::max(identity.format, meta::kFloorLevel);
    if (identity.format > options.meta.level) {
        co_return fail(Code::kUnsupported, "the cluster needs a later release than this one");
    }
    CO_TRY(co_await store_join_grant(control, keys, std::move(*joined), key, std::move(sealing)));
    CO_TRY(co_await finish_init(&control->disk, identity, !options.peers.addresses.empty()));
    co_return identity;
}

}  // namespace hamster::node
