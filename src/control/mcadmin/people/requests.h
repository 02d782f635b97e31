// Parses the JSON bodies of MinIO's admin requests about users, access keys, groups and policies
// into plain structs. A JSON member that is unknown or has the wrong type is refused. One that is
// null or empty counts as not sent, which is what clients written in Go mean by it. No I/O.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "iam/fault.h"

namespace hamster::mcadmin::people {

using Names = std::vector<std::string>;

// Returns true for "disabled" or "off", and false for "enabled" or "on". Refuses any other text.
iam::Outcome<bool> is_off(std::string_view status);

// The requested attributes of a user's key or of a service account.
struct KeySpec {
    std::string user{};
    std::string id{};
    std::string secret{};
    std::string name{};
    std::string description{};
    std::optional<bool> is_off{};
    std::optional<std::string> policy{};        // as it is stored; empty: none
    std::optional<std::uint64_t> expires_ms{};  // 0: never
};
iam::Outcome<KeySpec> parse_user_request(const boost::json::object& body);
iam::Outcome<KeySpec> parse_new_key(const boost::json::object& body);
iam::Outcome<KeySpec> parse_key_update(const boost::json::object& body);

struct MembersRequest {
    std::string group{};
    Names members{};  // sorted, each once
    bool removes = false;
};
iam::Outcome<MembersRequest> parse_members_request(const boost::json::object& body);

struct PoliciesRequest {
    std::string holder{};  // the name of a user or a group
    bool is_group = false;
    Names policies{};
};
iam::Outcome<PoliciesRequest> parse_policies_request(const boost::json::object& body);

// Converts a MinIO policy document to the one to store, which has the same meaning in Hamster.
iam::Outcome<std::string> stored_form_of(std::string_view document);

}  // namespace hamster::mcadmin::people
