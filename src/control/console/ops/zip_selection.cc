#include "console/ops/zip_selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "console/ops/browse.h"
#include "console/ops/zip_names.h"

namespace hamster::console {

using iam::Outcome;

Outcome<ZipSelection> ZipSelection::of(ZipRequest request) {
    if (request.names.size() > kMostZipNames) {
        return iam::refuse(iam::kValidationError,
                           fmt::format("Choose at most {} names, or their folder.", kMostZipNames));
    }
    std::vector<std::string> names = std::exchange(request.names, {});
    std::ranges::sort(names);
    for (std::string& name : names) {
        if (name.empty() || !s3::check_key(request.prefix + name))
            return iam::refuse(iam::kValidationError, "A name is empty, too long, or not UTF-8.");
        const std::string_view last =
            request.names.empty() ? std::string_view() : request.names.back();
        if (name != last && !(last.ends_with('/') && name.starts_with(last)))
            request.names.push_back(std::move(name));
    }
    if (!base::is_valid_utf8(request.prefix))
        return iam::refuse(iam::kValidationError, "The prefix is not UTF-8.");
    if (request.names.empty()) request.names.emplace_back();
    return ZipSelection(std::move(request));
}

runtime::Task<Outcome<std::vector<ZipObject>>> ZipSelection::next(SessionClient* session_client) {
    const std::string key = request_.prefix + request_.names.at(at_);
    const bool is_file = !request_.names[at_].empty() && !key.ends_with('/');
    std::vector<ZipObject> objects;
    if (is_file && !request_.at_ms) {
        ++at_;
        objects.push_back({.key = key});
        co_return objects;
    }
    BrowseRequest wanted{.bucket = request_.bucket,
                         .prefix = key,
                         .recursive = true,
                         .at_ms = request_.at_ms,
                         .cursor = cursor_,
                         .limit = is_file ? 1 : kMostEntriesOfPage};
    auto read = co_await read_folder(session_client, std::move(wanted));
    if (!read && read.error().code.name == iam::kAccessDenied.name) {
        read.error().message =
            fmt::format("You may not list all {} in {}/{}", request_.at_ms ? "versions" : "files",
                        request_.bucket, key);
    }
    CO_TRY_ASSIGN(FolderPage page, read);
    examined_ += page.examined;
    cursor_ = is_file ? "" : page.cursor.value_or("");
    if (cursor_.empty()) ++at_;
    objects.reserve(page.files.size());
    for (FileEntry& file : page.files) {
        if (is_file && file.key != key) continue;
        objects.push_back({.key = std::move(file.key),
                           .version = request_.at_ms ? file.version.value_or("") : "",
                           .is_listed = true,
                           .size = file.size,
                           .modified_ms = file.modified_ms});
    }
    if (is_file && objects.empty()) {
        co_return iam::refuse({"NoSuchKey", 404},
                              fmt::format("At that time there was no {}/{}", request_.bucket, key));
    }
    co_return objects;
}

std::string_view ZipSelection::path_of(const ZipObject& object) const {
    return std::string_view(object.key).substr(request_.prefix.rfind('/') + 1);
}

S3Request ZipSelection::request_for(std::string_view method, const ZipObject& object) const {
    return S3Request::of_object(method, request_.bucket, object.key, object.version);
}

std::string ZipSelection::file_name() const {
    std::string path = request_.bucket + "/" + request_.prefix;
    if (request_.names.size() == 1) path += request_.names.front();
    path.resize(path.find_last_not_of('/') + 1);
    return sanitized_name(path.substr(path.rfind('/') + 1)) + ".zip";
}

}  // namespace hamster::console
