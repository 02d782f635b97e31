// An RPC message in two parts: a small head, and a large body of shard data whose buffer is moved
// from layer to layer and not copied. The message's bytes are those of the head followed by those
// of the body. The split is not always preserved, so a receiver may find all bytes in the head.
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/result.h"

namespace hamster::base {

struct SplitMessage {
    std::string head{};
    Buffer body{};

    [[nodiscard]] std::size_t size() const { return head.size() + body.size(); }
};

// Returns the message as one string, for a transport that has no separate body.
inline std::string joined(SplitMessage message) {
    message.head.append(as_text(message.body.bytes()));
    return std::move(message.head);
}

// The inverse: returns a message with all bytes in its head, or passes the error on.
inline Result<SplitMessage> as_split_message(Result<std::string> whole) {
    if (!whole) return std::unexpected(std::move(whole).error());
    return SplitMessage{.head = std::move(*whole)};
}

}  // namespace hamster::base
