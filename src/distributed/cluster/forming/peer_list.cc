#include "cluster/forming/peer_list.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/address.h"

namespace hamster::cluster {

namespace {

std::string first_label_of(std::string_view address) {
    const auto parsed = base::parse_address(address);
    return parsed ? parsed->first_label() : std::string();
}

Result<std::string> parse_peer(std::string_view word) {
    if (word.contains('{')) {
        return fail(Code::kInvalid, "ranges do not work: name every node, as in n1,n2,n3");
    }
    const bool has_port = word.contains(':') && !word.ends_with(']');
    TRY_ASSIGN(const base::Address address,
               base::parse_address(has_port ? std::string(word)
                                            : fmt::format("{}:{}", word, kUsualClusterPort)));
    if (address.kind == base::Address::Kind::kAny) {
        return fail(Code::kInvalid, fmt::format("'{}' names no machine", address.text()));
    }
    return address.text();
}

}  // namespace

bool PeerList::has(std::string_view address) const {
    return std::ranges::find(addresses, address) != addresses.end();
}

std::string PeerList::text() const { return fmt::format("{}", fmt::join(addresses, ",")); }

std::string PeerList::entry_called(std::string_view name) const {
    const std::string label = first_label_of(fmt::format("{}:1", name));
    if (label.empty() || std::ranges::count(addresses, label, first_label_of) != 1) return {};
    return *std::ranges::find(addresses, label, first_label_of);
}

std::string PeerList::name_of(std::string_view entry) const {
    const std::string label = first_label_of(entry);
    return entry_called(label) == entry ? label : std::string();
}

Result<std::vector<std::string>> parse_peers(std::string_view text) {
    std::vector<std::string> peers;
    while (!text.empty() && peers.size() <= kMaxPeers) {
        const std::string_view word = text.substr(0, text.find_first_of(", \t\r\n"));
        text.remove_prefix(std::min(word.size() + 1, text.size()));
        if (word.empty()) continue;
        TRY_ASSIGN(peers.emplace_back(), parse_peer(word));
    }
    if (peers.empty() || peers.size() > kMaxPeers) {
        return fail(Code::kInvalid, fmt::format("name 1 to {} nodes, as in n1,n2,n3", kMaxPeers));
    }
    std::ranges::sort(peers);
    const auto twice = std::ranges::adjacent_find(peers);
    if (twice != peers.end()) return fail(Code::kInvalid, *twice + " is named twice");
    return peers;
}

}  // namespace hamster::cluster
