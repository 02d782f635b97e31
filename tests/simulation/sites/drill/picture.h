// All that S3 clients get from one site.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sites/inspector.h"

namespace hamster::simulation::sites {

struct Lock {
    bool is_held = false;
    std::string mode = {};
    std::string until = {};  // ISO 8601, and later than any run ends

    [[nodiscard]] bool exists() const { return is_held || !mode.empty(); }
    bool operator==(const Lock&) const = default;
};

// A version or a delete marker.
struct Seen {
    Entry entry = {};
    int status = 200;                                    // of reading it
    std::map<std::string, std::string> properties = {};  // these three only if it can be read
    std::string bytes = {};
    std::string encryption = {};
    std::string tags = {};  // their XML
    Lock lock = {};

    [[nodiscard]] Name name() const { return {entry.key, entry.id}; }
    [[nodiscard]] bool is_lost() const { return status == 500; }
};

struct Picture {
    bool has_bucket = false;
    std::vector<Seen> versions = {};  // as listed
    std::string lifecycle = {};
    bool is_public = false;
    std::uint64_t retention_days = 0;
    std::set<std::string> working_pairs = {};
    std::uint64_t taken_ms = 0;  // at its end, by the clock of the site that is ahead

    // These three are null if there is none.
    [[nodiscard]] const Seen* find(const Name& name) const;
    [[nodiscard]] const Seen* newest(const std::string& key) const;
    [[nodiscard]] const Seen* current(const std::string& key) const;
    [[nodiscard]] std::string text() const;
};

// While the site has no faults. It is not of one moment: replicas arrive, and lifecycle rules act.
Task<Picture> take_picture(Stage* stage, const Site* site, std::vector<s3::SigningIdentity> pairs);

}  // namespace hamster::simulation::sites
