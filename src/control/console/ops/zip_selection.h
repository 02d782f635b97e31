// Enumerates the objects of a ZIP download (zip.h) page by page, with the caller's permission to
// list. It is run once to count the objects and again to send them. An object that is requested by
// name needs no permission to list, unless a past time is requested.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "console/ops/session_client.h"
#include "console/ops/zip.h"

namespace hamster::console {

inline constexpr std::size_t kMostZipNames = 1000;

struct ZipObject {
    std::string key;
    std::string version = {};  // empty: the newest
    bool is_listed = false;    // else it was asked for by its name, and the rest is not known
    std::uint64_t size = 0;
    std::uint64_t modified_ms = 0;

    [[nodiscard]] bool is_folder() const { return is_listed && size == 0 && key.ends_with('/'); }
};

class ZipSelection {
  public:
    // Fails with ValidationError if the request is not a valid selection.
    static iam::Outcome<ZipSelection> of(ZipRequest request);

    // Returns the next objects, possibly none. It may be called again after an error.
    // `session_client` outlives the task.
    runtime::Task<iam::Outcome<std::vector<ZipObject>>> next(SessionClient* session_client);
    [[nodiscard]] bool is_done() const { return at_ == request_.names.size(); }
    // Keys that were looked at so far.
    [[nodiscard]] std::uint64_t examined() const { return examined_; }

    // Returns the object's key relative to the folder in which the selection was made.
    [[nodiscard]] std::string_view path_of(const ZipObject& object) const;
    [[nodiscard]] S3Request request_for(std::string_view method, const ZipObject& object) const;
    [[nodiscard]] std::string file_name() const;

  private:
    explicit ZipSelection(ZipRequest request) : request_(std::move(request)) {}

    ZipRequest request_;  // its names are sorted, and none is in another; "": everything
    std::size_t at_ = 0;  // in the names
    std::string cursor_;
    std::uint64_t examined_ = 0;
};

}  // namespace hamster::console
