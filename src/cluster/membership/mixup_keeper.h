// Finds two mistakes of operators in the health reports of the members: a member that runs twice
// (duplicate_nodes.h), and nodes with different key pairs of root (root_keys.h). The leader
// collects what the others have found, and tells all of them. Control loop.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cluster/membership/duplicate_nodes.h"
#include "cluster/transport/roster.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::cluster {

class MixupKeeper {
  public:
    // Of this node's key pairs of root, under each cluster secret that it knows; what it shows is
    // the first one. While the secret is replaced, not all nodes use the same.
    using RootMarks = std::function<std::vector<std::string>()>;
    // `process`: the id of this one, DuplicateNodes::kIdBytes random bytes. `roster` outlives this.
    MixupKeeper(const Roster* roster, NodeId self, std::string process, RootMarks root_marks);

    // What goes to another node with a question about its health, and what its answer says.
    void ask(const NodeId& node, bool leads, runtime::Time now,
             proto::HealthRequest* request) const;
    void hear(const NodeId& node, const proto::Health& health, runtime::Time now);
    // The same on the other side.
    void answer(const NodeId& from, const proto::HealthRequest& request, runtime::Time now,
                proto::Health* health);

    // For people; of the leader.
    [[nodiscard]] std::vector<std::string> notes(runtime::Time now) const;
    // The one that says that this member runs twice; empty if it does not. Of any node.
    [[nodiscard]] std::string note_of(const NodeId& node, runtime::Time now) const;
    // Logs what it has not logged yet. Only the leader knows all key pairs.
    void log_notes(bool leads, runtime::Time now);
    [[nodiscard]] const std::string& process() const { return process_; }
    // Others hear two processes of this node. Who is left without a leader may be the second one.
    [[nodiscard]] bool runs_twice(runtime::Time now) const;

  private:
    struct Said {
        runtime::Time at;
        std::string root_mark;
        std::vector<proto::Whereabouts> doubles;
    };

    [[nodiscard]] std::vector<proto::Whereabouts> found(runtime::Time now) const;
    // Also what others have found, by node: where its other process is.
    [[nodiscard]] std::map<NodeId, std::string> doubles(runtime::Time now) const;
    [[nodiscard]] std::vector<std::string> notes_of_doubles(runtime::Time now) const;
    void note_own_double(runtime::Time now);
    void compare_root(const std::string& mark);
    // What this node shows, if the mark is of the same key pairs.
    [[nodiscard]] std::string as_shown_here(const std::string& mark) const;
    [[nodiscard]] std::string root_mark() const;

    const Roster* roster_;
    const NodeId self_;
    const std::string process_;
    const RootMarks root_marks_;
    DuplicateNodes duplicates_;
    std::map<NodeId, std::string> elsewhere_;  // where a node says it is, if the metadata does not
    std::map<NodeId, Said> said_;
    std::vector<std::string> logged_;
    runtime::Time told_at_;  // when somebody last heard two processes of this node
    bool has_other_root_ = false;
};

}  // namespace hamster::cluster
