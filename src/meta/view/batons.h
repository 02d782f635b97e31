// The rows of batons, by which a receiver of replicas tells its sender from a clone of it.
// docs/formats/replicas.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "meta/view/view.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

// The kinds, with which names begin.
inline constexpr std::string_view kBatonSent = "s";
inline constexpr std::string_view kBatonReceived = "r";
inline constexpr std::string_view kBatonOfMove = "m";  // a whole name; each move gives a new value
inline constexpr std::size_t kMaxBatons = 1024;        // of one kind
// A refusal that goes on is noted again after this time.
inline constexpr std::uint64_t kBatonRefusalEveryMs = 60'000;

// `cluster`: the other one. `user`: who sends, at the receiver.
std::string baton_name(std::string_view kind, std::string_view cluster, std::string_view user);
std::string baton_row(std::string_view name);
// Empty: there is none.
Result<proto::Baton> baton_named(const View& view, std::string_view name);
Result<std::vector<proto::Baton>> batons_of_kind(const View& view, std::string_view kind);
proto::Command put_baton(std::string_view name, proto::Baton next, const proto::Baton& instead_of);
// Gives the baton of a move a new value. A refusal means that somebody else has just done the same.
Result<proto::Command> put_baton_of_move(const View& view, std::uint64_t random);

}  // namespace hamster::meta
