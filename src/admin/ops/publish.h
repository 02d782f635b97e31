// Makes a bucket a public website, or takes that back. It sets what an S3 client would: the
// website, Block Public Access and one statement of the policy. The caller needs S3's permission
// for each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"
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
            {"bucket", &bucket, kRequired},      Field("do", &action, kRequired).one_of(kActions),
            {"dry_run", &dry_run, kIfSet},       {"index", &index},
            {"error_document", &error_document}, {"single_page", &single_page}};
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
        return {{"bucket", &bucket},
                {"website", &is_website},
                {"public", &is_public},
                {"index", &index},
                {"error_document", &error_document},
                {"single_page", &single_page},
                {"rules", &rules},
                {"redirect_to", &redirect_to},
                {"urls", &urls},
                {"changes", &changes},
                {"notes", &notes}};
    }
};

// All is checked before the first command. Access opens with the last command and closes with the
// first, so a run that is cut off leaves nothing public by halves. The next run ends it.
runtime::Task<Result<Publication>> publish_bucket(Call* node, PublishRequest request);

}  // namespace hamster::admin
