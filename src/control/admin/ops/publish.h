// The admin operation that makes a bucket a public static website in one step, or undoes that. It
// sets what an S3 client would: the website configuration, Block Public Access and one statement of
// the bucket policy. The caller needs the S3 permission for each. The action "look" only returns
// the current state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
#include "admin/operation.h"
#include "runtime/task.h"

namespace hamster::admin {

struct PublishRequest {
    static constexpr std::string_view kActions[] = {"on", "off", "look"};
    std::string bucket;
    std::string action;
    bool dry_run = false;
    std::optional<std::string> index = {};
    std::optional<std::string> error_document = {};
    std::optional<bool> single_page = {};
    Fields fields() {
        return {
            {"bucket", &bucket, kRequired},
            Field("do", &action, "Publish the bucket, take that back, or only see how it is.",
                  kRequired)
                .one_of(kActions),
            {"dry_run", &dry_run, "Change nothing, and answer how it would be.", kIfSet},
            {"index", &index, "The page of each folder. Not given: it stays, or is `index.html`."},
            {"error_document", &error_document,
             "The key of the page for what is missing. Empty: none. Not given: it stays."},
            {"single_page", &single_page,
             "The index is also the error document. Not given: it stays."}};
    }
};

// The bucket after the request; for a dry run, as it would be.
struct Publication {
    std::string bucket;
    bool is_website = false;
    bool is_public = false;
    std::string index;
    std::string error_document;
    bool single_page = false;
    std::uint64_t rules = 0;
    std::string redirect_to;
    std::vector<std::string> urls;
    std::vector<std::string> changes;
    std::vector<std::string> notes;
    Fields fields() {
        return {
            {"bucket", &bucket},
            {"website", &is_website, "The bucket has the settings of a website."},
            {"public", &is_public,
             "The statement that lets everybody read all objects is in force. `notes` tell of "
             "other public access."},
            {"index", &index, "The page of each folder."},
            {"error_document", &error_document,
             "The key of the page for what is missing. Empty: none."},
            {"single_page", &single_page, "The index is also the error document."},
            {"rules", &rules, "The number of routing rules."},
            {"redirect_to", &redirect_to, "Where all requests are sent. Empty: they are not."},
            {"urls", &urls,
             "Where the asked node serves the website. A proxy may have other addresses."},
            {"changes", &changes, "One sentence for each change. Empty: there is nothing to do."},
            {"notes", &notes, "Warnings, as sentences."}};
    }
};

// Everything is checked before the first command. Public access is granted by the last command and
// withdrawn by the first, so an interrupted run leaves no half-configured bucket public. The next
// run completes the change.
runtime::Task<Result<Publication>> publish_bucket(Call* node, PublishRequest request);

std::vector<Operation> publish_operations();

}  // namespace hamster::admin
