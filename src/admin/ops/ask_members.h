// Asks all members at once, without a leader. One that does not answer in time is named.
#pragma once

#include <boost/json/parse.hpp>
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
#include "base/encoding.h"
#include "rpc/frame.h"

namespace hamster::admin {

template <class Reply>
struct FromNode {
    std::string name;
    std::string silent;  // why there is no reply; empty: there is one
    Reply reply;
};

struct MembersQuestion {
    rpc::Method method;
    std::string_view since;  // the first release that answers it
    std::string payload{};
    std::string only{};  // the name of a member; empty: all
    // Short, because `top` waits so long for each frame while a node hangs.
    std::chrono::seconds within{2};
};

// Ordered by name. `own` is the answer of this node.
runtime::Task<Result<std::vector<FromNode<std::string>>>> ask_members(
    ClusterCall* node, MembersQuestion question, runtime::Task<Result<std::string>> own);

// For a reply that is a message of fields.h.
template <class Reply>
FromNode<Reply> json_reply(const FromNode<std::string>& sent) {
    if (!sent.silent.empty()) return {sent.name, sent.silent, {}};
    boost::system::error_code ignored;
    auto reply = from_json<Reply>(boost::json::parse(base::as_valid_utf8(sent.reply), ignored));
    if (!reply) return {sent.name, "its answer cannot be read", {}};
    return {sent.name, {}, std::move(*reply)};
}

}  // namespace hamster::admin
