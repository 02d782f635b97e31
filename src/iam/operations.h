// The table of all operations of IAM and STS. Those of IAM are authorized here, under their name,
// before they run: none can forget it.
#pragma once

#include <span>
#include <string_view>

#include "iam/call.h"

namespace hamster::iam {

// What an operation is about.
enum class About : std::uint8_t {
    kNew,      // an entity that it makes
    kNamed,    // one that exists
    kCaller,   // the same; the caller if it names none
    kKey,      // the user of an access key
    kAll,      // all of a kind
    kSession,  // of STS
    kToken,    // of STS; a token takes the place of the signature
};

struct Operation {
    std::string_view name;
    About about;
    Entity::Kind kind;
    Outcome<> (*run)(Call& call);
    std::string_view empty_list = {};  // in place of `run`: there are no such things here
    [[nodiscard]] bool is_of_sts() const {
        return about == About::kSession || about == About::kToken;
    }
    // Of an operation of IAM.
    [[nodiscard]] bool only_reads() const {
        return name.starts_with("Get") || name.starts_with("List");
    }
};

std::span<const Operation> all_operations();
// Null: there is none.
const Operation* find_operation(std::string_view name);
Outcome<> perform(const Operation& operation, Call& call);

}  // namespace hamster::iam
