// Steps through the keys of a bucket, deleted ones included, and tells what each was at some time.
// A key costs a few reads, however many versions it has. Only in a bucket in which a second site
// has moved versions are all later ones read. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "meta/view/view.h"

namespace hamster::meta {

// So many delete markers in a row are passed in search of the version below them.
inline constexpr std::size_t kMostMarkersPassed = 1000;

struct KeyAtTime {
    std::optional<proto::Version> marker;  // the key was deleted then
    // The version that was current; below a marker, the last one with data.
    std::optional<proto::Version> data;
};

class PastWalk {
  public:
    // It stands at the first key that begins with `prefix`, and sees no others. `view` outlives it.
    PastWalk(const View* view, const BucketId& bucket, std::string_view prefix);

    // Both go forward only.
    void skip_key(std::string_view key);
    void skip_prefix(std::string_view prefix);
    // Where it stands; nullopt: at the end.
    [[nodiscard]] Result<std::optional<std::string>> key();
    // Of the key() where it stands; then it goes to the next. Without `below_marker`, a deleted key
    // has no `data`. A version that was removed for good has left no trace.
    Result<KeyAtTime> take(const std::string& key, std::uint64_t at_ms, bool below_marker);

    // Grows with each row that is read, and more with a large one.
    [[nodiscard]] std::size_t cost() const { return cost_; }

  private:
    Result<proto::Version> parse(std::string_view value);
    // By their places at that time: the versions that the order of the rows does not show there.
    // These are the null version, and those that were moved up later.
    using Displaced = std::map<std::string, proto::Version, std::greater<>>;
    Result<Displaced> displaced_at(const std::string& key, std::uint64_t stamp_ms);
    void go_to(const std::string& row);

    const View* view_;
    Result<View::Times> times_;
    BucketId bucket_;
    std::unique_ptr<kv::Iterator> it_;
    bool has_moved_versions_ = true;
    std::size_t cost_ = 0;
};

}  // namespace hamster::meta
