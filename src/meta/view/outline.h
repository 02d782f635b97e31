// A version for those who need few of its parts, or none. The row of an object with 10,000 parts
// has up to a megabyte: it is read where it lies, and only the parts that are asked for are parsed
// (docs/adr/0097). Not for apply. Any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "meta/view/view.h"

namespace hamster::meta {

// Parts that follow each other.
struct PartSpan {
    std::vector<proto::Part> parts;
    std::uint64_t offset = 0;  // of the first one in the object
};

// It may hold memory of the store: do not keep it across a long wait.
class VersionOutline {
  public:
    VersionOutline() = default;
    explicit VersionOutline(proto::Version whole) : head_(std::move(whole)) {}
    // `value` is that of `row` in `rows`, and outlives it. nullopt: that is no version.
    static std::optional<VersionOutline> parse(const kv::Snapshot& rows, std::string_view row,
                                               std::string_view value);
    // The version that clients call so (named_versions.h), or else the newest; nullopt: none.
    static Result<std::optional<VersionOutline>> find(const View& view, const BucketId& bucket,
                                                      std::string_view key,
                                                      const std::optional<VersionId>& name);

    // All of the version, but the parts behind the first one may be missing.
    [[nodiscard]] const proto::Version& head() const { return head_; }
    proto::Version take_head() && { return std::move(head_); }
    Result<proto::Version> take_whole() &&;

    [[nodiscard]] std::size_t part_count() const {
        return static_cast<std::size_t>(head_.parts_size()) + unparsed_count_;
    }
    // At most `count`, from the one with this index on.
    [[nodiscard]] Result<PartSpan> parts_from(std::size_t index, std::size_t count) const;
    // Those that have these bytes of the object.
    [[nodiscard]] Result<PartSpan> parts_with(std::uint64_t offset, std::uint64_t length) const;

  private:
    struct PartIndex;
    using Found = Result<std::optional<VersionOutline>>;
    static Found read(const View& view, const std::string& row);
    static Found read_at(const View& view, std::unique_ptr<kv::Iterator> it);
    template <class IsBefore, class IsBehind>
    Result<PartSpan> parts_between(IsBefore is_before, IsBehind is_behind) const;

    proto::Version head_;
    std::string_view unparsed_;  // whole fields of the row: the parts behind those of head_
    std::size_t unparsed_count_ = 0;
    std::shared_ptr<const void> owner_;       // of unparsed_
    std::shared_ptr<const PartIndex> index_;  // into unparsed_; may be null
};

// The head() of what VersionOutline::find() finds.
Result<std::optional<proto::Version>> version_head(const View& view, const BucketId& bucket,
                                                   std::string_view key,
                                                   const std::optional<VersionId>& name = {});

}  // namespace hamster::meta
