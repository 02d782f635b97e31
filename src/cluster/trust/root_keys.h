// Marks of the key pair of root, which nodes compare. The pair is given to each `serve` and not
// stored. If it differs between nodes, some of them refuse clients that sign as root. Pure; any
// thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "crypto/key.h"

namespace hamster::cluster {

struct RootPair {
    std::string access_key_id;
    std::string secret_access_key;
};
// Equal for equal key pairs, in whatever order; for others too, but only in one of 65,536 cases. It
// is keyed with the cluster secret and so short that it does not help to guess the secret: of any
// list of candidates too many fit.
std::string root_mark(const crypto::Key256& cluster_secret, std::vector<RootPair> pairs);
// Shows a node of another cluster that who looks for the node `sought` of `cluster` has the same
// key pair of root: rpc::Sought::kMarkBytes. Whoever stands at the address of a member gets it, so
// the key is slow to compute: each guess at the secret takes as long.
std::string seeker_mark(const crypto::Key256& seeker_key, const base::ClusterId& cluster,
                        const base::NodeId& sought);
// Takes `rounds` rounds of PBKDF2.
inline constexpr std::uint32_t kSeekerRounds = 100'000;
crypto::Key256 seeker_key(std::string_view access_key_id, std::string_view secret_access_key,
                          std::uint32_t rounds);
// In constant time.
bool is_same_mark(const std::string& a, const std::string& b);

struct RootMark {
    std::string name;  // of the node
    std::string mark;
};
// The nodes whose key pair is not that of most nodes; if there is no majority, not that of the
// first one. Who shows no mark is of an older release and left out.
std::vector<std::string> odd_ones(const std::vector<RootMark>& marks);

}  // namespace hamster::cluster
