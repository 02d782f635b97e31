// Looks after the shards of a simulated cluster: what may be lost of them so that every object can
// still be read, and whether the disks hold what the metadata promise, no less and no more.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bad_media.h"
#include "clusters/promises.h"
#include "clusters/world.h"
#include "report.h"

namespace hamster::simulation {

struct FoundShard {
    std::uint64_t bytes = 0;
    bool is_intact = false;
};

// What is looked for: every shard in its place; also no garbage; also nothing in other places and
// nothing that no row names, which takes until the graces are over.
enum class Tidiness { kComplete, kCollected, kClean };

class ClusterStorage {
  public:
    explicit ClusterStorage(SimCluster* cluster) : cluster_(cluster) {}

    // --- losses; each answers false, and does nothing, when it would be too much
    // Within what every object and the consensus of the members can do without. `nodes` at once.
    [[nodiscard]] bool can_spare(const std::vector<Member*>& nodes);
    // Whether new bodies still find enough nodes while `down` are: m lost nodes never keep the
    // cluster from writing, unless they leave a single node with places, or a single zone of
    // several. More than m may, when they are all that a zone has.
    [[nodiscard]] bool can_store(const std::vector<Member*>& down);
    // Since when the layout is the one it is; nullopt: there is none.
    [[nodiscard]] std::optional<runtime::Time> layout_since() const {
        return layout_version_ == 0 ? std::nullopt : std::optional(layout_since_);
    }
    // The disk of a member is emptied. Not soon after the last loss: bodies on their way, which
    // nobody can count yet, might lie on both.
    bool lose_disk(Member& member);
    // It is powered off, and gets the disk that it had before: past.cc.
    bool set_back(Member& member, const runtime::sim::DiskImage& image);
    // Those of several members, at once. Nothing may be on its way.
    bool lose_disks(const std::vector<Member*>& members);
    // Bits of shards flip, of one or several blobs, on one or several nodes: as many shards of each
    // blob as it can spare at most. How many shards.
    int rot_shards(int most);
    // Bits flip anywhere in the segments of a member, and maybe sectors turn unreadable and files
    // are cut; they count as lost altogether.
    bool rot_disk(Member& member);
    // In some seeds, the same without the bits. Nothing may be on its way.
    bool maybe_damage_media();
    // A bit flips in the metadata store of a member, or a scan of it ends early. Enough others have
    // good ones.
    bool rot_metadata(Member& member);
    // The same without asking whether it is too much. Metadata always survive.
    void lose_too_much();

    // Looks at the metadata, as they are now: whether bodies lie on more than one node, and none
    // was acknowledged with too few shards. Called now and then.
    void look();

    // --- afterwards
    // Empty once the metadata say that all is as redundant as it should be.
    [[nodiscard]] std::string gap(Tidiness wanted);
    // Asks every node that serves for all its shards, verified; takes a while.
    void inspect() { inspect(cluster_->taking_part()); }
    void inspect(const std::vector<Member*>& members);
    [[nodiscard]] bool was_intact(const base::NodeId& node, const shards::ShardId& shard) const;
    [[nodiscard]] bool is_inspecting() const { return inspecting_ > 0; }
    // Compares what was found with what is promised.
    [[nodiscard]] std::optional<Violation> compare(Tidiness wanted);
    // Whether every promised shard would be there after a power cut of all machines, at this
    // moment.
    [[nodiscard]] std::optional<Violation> compare_with_disks();
    // Shards of live blobs that were found intact when this was called last must be there.
    void remember();
    [[nodiscard]] std::optional<Violation> compare_with_remembered();

  private:
    using Found = std::map<shards::ShardId, FoundShard>;
    // What the member that is most up to date knows; nullopt: it may not know all yet.
    std::optional<std::vector<PromisedBlob>> promises();
    // Members whose metadata store is damaged count as lost.
    [[nodiscard]] bool keeps_quorum(std::set<base::NodeId> lost);
    void look_at_rotten();
    [[nodiscard]] bool is_too_soon();
    [[nodiscard]] bool is_replacing();
    void look_at_places();
    void empty(Member& member);
    void damage_media(Member& member);
    bool rot_shard(const PromisedBlob& promised, std::size_t slot);
    std::vector<std::size_t> shuffled_slots(const PromisedBlob& promised);
    [[nodiscard]] std::optional<Violation> find_unnamed(
        const meta::View& view, const std::map<base::NodeId, std::set<shards::ShardId>>& expected);
    template <class T>
    void shuffle(std::vector<T>& all) {
        for (std::size_t i = all.size(); i > 1; --i) std::swap(all[i - 1], all[cluster_->below(i)]);
    }
    [[nodiscard]] Member* member_of(const base::NodeId& id);

    SimCluster* cluster_;
    BadMedia media_{cluster_->plan().seed, &cluster_->report()};
    Losses losses_;
    std::set<base::NodeId> dead_;  // whose disks were emptied: they never come back
    std::optional<runtime::Time> last_loss_;
    std::uint64_t layout_version_ = 0;
    runtime::Time layout_since_{};
    std::optional<runtime::Time> laid_out_;  // since when bodies lie where the layout says
    int inspecting_ = 0;
    std::uint64_t places_seen_at_ = 0;  // an index of the log
    std::map<base::NodeId, Found> found_;
    std::set<shards::ShardId> remembered_;
};

}  // namespace hamster::simulation
