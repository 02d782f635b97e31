// A command as bytes, ready for the log. All that takes time is done once, by whoever makes it; a
// leader only puts its stamps in front. The result is byte for byte the serialized command. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "proto/commands.pb.h"

namespace hamster::meta {

class Proposal {
  public:
    // The stamps and the level that `command` may have do not count.
    explicit Proposal(proto::Command command);

    // What is committed must be applied by everybody: nothing enters the log that cannot be read.
    [[nodiscard]] bool is_readable() const;
    [[nodiscard]] bool has_request_id() const { return !request_id_.empty(); }
    void set_request_id(std::string id) { request_id_ = std::move(id); }
    // That the cluster must have.
    [[nodiscard]] std::uint32_t level() const { return level_; }
    // Nearly all of its bytes.
    [[nodiscard]] std::size_t body_bytes() const { return body_.size(); }

    // For the leader, when that is another node.
    [[nodiscard]] std::string unstamped() const;
    // For the log. `steady_ms`: 0 where the cluster does not count lock time. `copy` and
    // `clocks_ms`: as in Command; only these fields may stand out of order.
    [[nodiscard]] std::string stamped(std::uint64_t stamp_ms, std::uint64_t steady_ms,
                                      std::uint64_t copy = 0, std::uint64_t clocks_ms = 0) const;

  private:
    [[nodiscard]] std::string behind(proto::Command& head) const;

    std::string request_id_;
    std::string body_;  // all fields but those of the head, which have the lowest numbers
    std::uint32_t level_;
    bool raises_level_;
};

}  // namespace hamster::meta
