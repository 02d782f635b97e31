// Matches a browser's cross-origin request against the CORS rules of a bucket, and makes the
// Access-Control-* headers. The first rule that matches decides. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proto/records.pb.h"
#include "s3/front/request.h"
#include "s3/wire/reply.h"

namespace hamster::s3 {

// What a browser asks; `origin` is empty when it is no cross-origin request.
struct CorsQuestion {
    std::string origin;
    std::string method;                // of the request, or that a preflight asks for
    std::vector<std::string> headers;  // lower case
    bool is_of_browser = false;        // it has an origin, or a cache may answer one with its reply
};
CorsQuestion cors_question(const RequestHead& head);

// The first rule that lets it pass; null: none does.
const proto::Cors::Rule* find_rule(const proto::Cors& cors, const CorsQuestion& question);

// Access-Control-* and Vary. `rule` may be null: then only that other origins may get another
// answer.
void add_cors_headers(std::vector<std::pair<std::string, std::string>>& headers,
                      const proto::Cors::Rule* rule, const CorsQuestion& question);

// The same for a bucket without rules, by the setting cors-origins. As in MinIO, a page may use all
// methods and headers, and see all of `headers`. False: it is not allowed.
bool add_default_cors_headers(std::vector<std::pair<std::string, std::string>>& headers,
                              const proto::ClusterSettings& settings, const CorsQuestion& question);

}  // namespace hamster::s3
