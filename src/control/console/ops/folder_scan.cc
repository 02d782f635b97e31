#include "console/ops/folder_scan.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/encoding.h"
#include "s3/ops/version_ids.h"

namespace hamster::console {

namespace {

// Asking the authorizer takes about as long as reading so many rows.
constexpr std::size_t kRowsOfQuestion = 10;

}  // namespace

class FolderScan::Collector final : public meta::CurrentVisitor {
  public:
    explicit Collector(FolderScan* scan) : scan_(scan) {}

    void on_key(std::string_view key, const proto::Current& current) override {
        if (!takes(key)) return;
        scan_->page_.files.push_back({.key = std::string(key),
                                      .size = current.size(),
                                      .modified_ms = current.modified_ms(),
                                      .etag = current.etag(),
                                      .version = s3::ops::shown_version(current)});
    }
    void on_prefix(std::string_view prefix) override {
        if (takes(prefix)) scan_->page_.folders.push_back({.prefix = std::string(prefix)});
    }
    [[nodiscard]] bool has_left_some() const { return has_left_some_; }

  private:
    bool takes(std::string_view key) {
        has_left_some_ = scan_->is_full();
        if (has_left_some_) return false;
        scan_->after_ = key;
        ++scan_->page_.examined;
        return scan_->passes(key);
    }

    FolderScan* scan_;
    bool has_left_some_ = false;
};

FolderScan::FolderScan(const meta::View* view, const base::BucketId& bucket, BrowseRequest request,
                       MayEnter may_enter)
    : view_(view),
      bucket_(bucket),
      request_(std::move(request)),
      may_enter_(std::move(may_enter)),
      filter_(request_.filter) {
    HAMSTER_ASSERT(request_.limit > 0);
}

std::string FolderScan::folder_of(std::string_view key) const {
    const std::size_t slash = key.find('/', request_.prefix.size());
    if (request_.recursive || slash == std::string_view::npos) return {};
    return std::string(key.substr(0, slash + 1));
}

bool FolderScan::passes(std::string_view key) const {
    return filter_.passes(key.substr(request_.prefix.size()));
}

// Anybody can make a cursor. It leads into a folder only if the caller may look there: else the
// answer would tell which keys are in it.
Result<void> FolderScan::read_cursor() {
    const std::string text =
        base::base64url_decode(std::exchange(request_.cursor, {})).value_or("");
    if (text.size() < 2 || !std::string_view("knd").contains(text.front()) ||
        !text.substr(1).starts_with(request_.prefix) || !base::is_valid_utf8(text)) {
        return fail(Code::kInvalid, "The cursor is not one of this folder. Load the folder again.");
    }
    after_ = text.substr(1);
    const std::string folder = folder_of(after_);
    if (text.front() != 'k' && request_.at_ms && !folder.empty() && may_enter_(folder))
        inside_ = static_cast<Inside>(text.front());
    return {};
}

Result<void> FolderScan::step(std::size_t rows) {
    HAMSTER_ASSERT(rows > 0 && !is_done());
    if (!request_.cursor.empty()) {
        TRY(read_cursor());
    }
    return request_.deleted || request_.at_ms ? step_past(rows) : step_current(rows);
}

Result<void> FolderScan::step_current(std::size_t rows) {
    const std::string folder = folder_of(after_);
    const std::size_t room = request_.limit - page_.files.size() - page_.folders.size();
    const meta::ListQuery query{.prefix = request_.prefix,
                                .delimiter = request_.recursive ? "" : "/",
                                .after = folder.empty() ? after_ : folder,
                                .after_is_prefix = !folder.empty(),
                                .limit = filter_.is_empty() ? std::min(rows, room) : rows};
    Collector collector(this);
    TRY_ASSIGN(const meta::PageEnd end, view_->visit_current(bucket_, query, collector));
    has_more_ = end.truncated || collector.has_left_some();
    return {};
}

Result<void> FolderScan::step_past(std::size_t rows) {
    meta::PointInTimeWalk walk(view_, bucket_, request_.prefix);
    if (inside_ == Inside::kDone && !folder_of(after_).empty()) {
        walk.skip_prefix(folder_of(after_));
    } else if (!after_.empty()) {
        walk.skip_key(after_);
    }
    folders_entered_ = 0;
    const std::uint64_t examined_before = page_.examined;
    while (true) {
        TRY_ASSIGN(const std::optional<std::string> key, walk.key());
        const std::string folder = key ? folder_of(*key) : "";
        if (inside_ != Inside::kDone && folder != folder_of(after_)) {
            const bool is_listed = inside_ == Inside::kOnlyDeleted;
            leave_folder(folder_of(after_), is_listed ? std::optional(true) : std::nullopt);
        }
        has_more_ = key.has_value();
        const bool is_spent = page_.examined > examined_before &&
                              walk.cost() + folders_entered_ * kRowsOfQuestion >= rows;
        if (!key || is_full() || is_spent) return {};
        ++page_.examined;
        TRY(folder.empty() ? look_at_file(walk, *key) : look_at_folder(walk, *key, folder));
    }
}

Result<void> FolderScan::look_at_file(meta::PointInTimeWalk& walk, const std::string& key) {
    after_ = key;
    if (!passes(key)) {
        walk.skip_key(key);
        return {};
    }
    TRY_ASSIGN(const meta::KeyAtTime then,
               walk.take(key, request_.at_ms.value_or(UINT64_MAX), request_.deleted));
    if (then.marker ? !request_.deleted : !then.data) return {};
    FileEntry& file = page_.files.emplace_back(key);
    if (then.data) {
        file.size = then.data->size();
        file.modified_ms = then.data->modified_ms();
        file.etag = then.data->etag();
        file.version = s3::ops::shown_version(*then.data);
    }
    if (then.marker) {
        file.modified_ms = then.marker->modified_ms();
        file.marker = s3::ops::shown_version(*then.marker);
    }
    return {};
}

Result<void> FolderScan::look_at_folder(meta::PointInTimeWalk& walk, const std::string& key,
                                        const std::string& folder) {
    const auto pass = [&](std::optional<bool> listed_as_deleted) {
        leave_folder(folder, listed_as_deleted);
        walk.skip_prefix(folder);
        return Result<void>{};
    };
    if (inside_ == Inside::kDone) {
        if (!passes(folder)) return pass(std::nullopt);
        ++folders_entered_;
        if (!may_enter_(folder)) return pass(false);
    }
    if (!request_.at_ms) {
        const meta::ListQuery any{.prefix = folder, .delimiter = {}, .after = {}, .limit = 1};
        TRY_ASSIGN(const auto current, view_->list_current(bucket_, any));
        return pass(current.entries.empty());
    }
    TRY_ASSIGN(const meta::KeyAtTime then, walk.take(key, *request_.at_ms, false));
    if (then.data) return pass(false);
    after_ = key;
    if (inside_ == Inside::kDone) inside_ = Inside::kNothingYet;
    if (then.marker && request_.deleted) inside_ = Inside::kOnlyDeleted;
    return {};
}

void FolderScan::leave_folder(std::string folder, std::optional<bool> listed_as_deleted) {
    if (listed_as_deleted) page_.folders.push_back({folder, *listed_as_deleted});
    after_ = std::move(folder);
    inside_ = Inside::kDone;
}

FolderPage FolderScan::take_page() {
    HAMSTER_ASSERT(!has_more_ || !after_.empty());
    if (has_more_) {
        page_.cursor = base::base64url_encode(base::as_bytes(std::to_underlying(inside_) + after_));
    }
    return std::move(page_);
}

}  // namespace hamster::console
