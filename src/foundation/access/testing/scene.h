// Shared helpers for the tests of the access module: a request context whose condition keys are set
// one by one, a set of callers in one account, and shortcuts for parsing policies.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "access/evaluate.h"
#include "access/policy.h"

namespace hamster::access::testing {

class KnownFacts final : public RequestContext {
  public:
    // `key` in lower case.
    KnownFacts& set(const std::string& key, std::vector<std::string> values) {
        Entry& entry = entries_[key];
        entry.texts = std::move(values);
        entry.views.assign(entry.texts.begin(), entry.texts.end());
        return *this;
    }
    [[nodiscard]] std::span<const std::string_view> find(std::string_view key) const override {
        const auto found = entries_.find(key);
        if (found == entries_.end()) return {};
        return found->second.views;
    }
    [[nodiscard]] std::map<std::string, std::vector<std::string>> all() const {
        std::map<std::string, std::vector<std::string>> out;
        for (const auto& [key, entry] : entries_) out[key] = entry.texts;
        return out;
    }

  private:
    struct Entry {
        std::vector<std::string> texts;
        std::vector<std::string_view> views;
    };
    std::map<std::string, Entry, std::less<>> entries_;
};

inline constexpr Caller kAnonymous{};
inline constexpr Caller kRoot{.kind = Caller::Kind::kRoot,
                              .account = "111122223333",
                              .arn = "arn:aws:iam::111122223333:root",
                              .id = "111122223333",
                              .canonical_id = "00000000000000000000000000000000"};
inline constexpr Caller kAlice{.kind = Caller::Kind::kUser,
                               .account = "111122223333",
                               .arn = "arn:aws:iam::111122223333:user/alice",
                               .name = "alice",
                               .id = "AIDAALICEALICEALICE1",
                               .canonical_id = "0123456789abcdef0123456789abcdef"};
inline constexpr Caller kBob{.kind = Caller::Kind::kUser,
                             .account = "111122223333",
                             .arn = "arn:aws:iam::111122223333:user/team/bob",
                             .name = "bob",
                             .id = "AIDABOBBOBBOBBOBBOB1",
                             .canonical_id = "fedcba9876543210fedcba9876543210"};
inline constexpr Caller kReader{.kind = Caller::Kind::kRoleSession,
                                .account = "111122223333",
                                .arn = "arn:aws:sts::111122223333:assumed-role/reader/monday",
                                .parent_arn = "arn:aws:iam::111122223333:role/reader",
                                .id = "AROAREADERREADERREAD:monday"};
inline constexpr Caller kGuest{.kind = Caller::Kind::kFederatedUser,
                               .account = "111122223333",
                               .arn = "arn:aws:sts::111122223333:federated-user/guest",
                               .parent_arn = "arn:aws:iam::111122223333:user/alice",
                               .id = "111122223333:guest"};

inline Policy parsed(std::string_view json, PolicyKind kind) {
    auto policy = parse_policy(json, kind);
    if (policy) return std::move(*policy);
    ADD_FAILURE() << policy.error().what << " / " << policy.error().aws_message << "\n" << json;
    return {};
}

// One statement with the usual Version around it.
inline std::string around(std::string_view statement) {
    return R"({"Version": "2012-10-17", "Statement": )" + std::string(statement) + "}";
}

}  // namespace hamster::access::testing
