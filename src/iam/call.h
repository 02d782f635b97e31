// One request to IAM or STS over one view. An operation is a function of it: it reads parameters,
// writes its result, and plans at most one command. It may be run again on a later view.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "iam/keys.h"
#include "iam/rules.h"
#include "iam/web_token.h"
#include "s3/auth/authorize.h"
#include "s3/wire/xml.h"

namespace hamster::iam {

struct Call {
    // All of them outlive it.
    s3::Context* context;
    const s3::VerifiedQuery* query;
    const s3::Identity* who;  // as of the view
    const meta::View* view;
    const KeyMaker* keys;
    proto::Command* command;
    std::uint64_t now_ms;
    const WebToken* token = nullptr;  // whose signature is good
    // What an operation of IAM is about, and is allowed for: found, or new. Of a list: the kind.
    Entity subject = {};
    s3::XmlWriter xml{1024};  // inside the result

    [[nodiscard]] std::optional<std::string> param(std::string_view name) const;
    [[nodiscard]] Outcome<std::string> required(std::string_view name) const;
    [[nodiscard]] Outcome<std::uint64_t> number(std::string_view name, std::uint64_t least,
                                                std::uint64_t most, std::uint64_t fallback) const;
    // One of `values`; empty: it was not sent.
    [[nodiscard]] Outcome<std::string> choice(std::string_view name,
                                              std::initializer_list<std::string_view> values) const;
    // NAME.member.1FIELD, NAME.member.2FIELD and so on.
    [[nodiscard]] Outcome<std::vector<std::string>> list(std::string_view name, std::size_t most,
                                                         std::string_view field = "") const;
    [[nodiscard]] Outcome<Pairs> tags() const;
    [[nodiscard]] Outcome<std::vector<proto::Credential>> keys_of_subject() const;

    // AccessDenied. Conditions see the tags of `resource`, too.
    [[nodiscard]] Outcome<> authorize(const s3::Rights& rights, s3::QueryQuestion question,
                                      const Entity& resource) const;

    // Where in `names` the page is that Marker and MaxItems ask for, in the order of the names.
    // Writes IsTruncated and Marker.
    Outcome<std::vector<std::size_t>> page(const std::vector<std::string>& names);

    proto::ChangeAccess& change() const { return *command->mutable_change_access(); }
    Outcome<> save() const {
        *change().mutable_put() = subject;
        return {};
    }
};

// Adds one tag, if it is well-formed and its key is new.
Outcome<> add_tag(Pairs* tags, const std::string& key, const std::string& value);
// As conditions see them: PREFIX/key.
void add_tag_facts(s3::SentFacts* facts, std::string_view prefix, const Pairs& tags);
inline constexpr std::size_t kMaxTags = 50;  // AWS

}  // namespace hamster::iam
