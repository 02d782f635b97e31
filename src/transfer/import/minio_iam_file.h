// Reads the ZIP that `mc admin cluster iam export` writes. No error quotes what is in it. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::transfer {

inline constexpr std::size_t kMaxUnpackedIamBytes = 16U << 20U;

// All by their names in MinIO.
struct MinioIam {
    struct User {
        std::string secret = {};
        bool is_enabled = false;
        std::set<std::string> policies = {};
    };
    struct Group {
        bool is_enabled = false;
        std::set<std::string> members = {};
        std::set<std::string> policies = {};
    };
    struct ServiceAccount {
        std::string parent = {};
        std::string secret = {};
        bool is_enabled = false;
        std::optional<std::string> policy = {};  // absent: all that its parent may
        std::uint64_t expires_ms = 0;            // 0: never
        std::string obstacle = {};               // why it cannot be taken over
        std::string name = {};
    };
    std::map<std::string, std::string> policies = {};
    std::map<std::string, User> users = {};
    std::map<std::string, Group> groups = {};
    std::map<std::string, ServiceAccount> service_accounts = {};
    // They have policies, but LDAP or an OpenID provider knows them.
    std::set<std::string> outside_users = {};
    std::set<std::string> outside_groups = {};
};

// kInvalid.
Result<MinioIam> read_minio_iam(std::string_view zip);

}  // namespace hamster::transfer
