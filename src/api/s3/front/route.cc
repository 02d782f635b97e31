#include "s3/front/route.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "s3/auth/sigv2.h"
#include "s3/front/host_advice.h"
#include "s3/front/operations.h"
#include "s3/front/query_headers.h"
#include "s3/minio/extensions.h"

namespace hamster::s3 {

namespace {

// Returns null if no operation has this route.
const Operation* find_route(Level level, std::string_view method, std::string_view subresource,
                            Variant variant) {
    for (const Operation& operation : all_operations()) {
        const Route& r = operation.route;
        if (r.level == level && r.variant == variant && r.method == method &&
            r.subresource == subresource) {
            return &operation;
        }
    }
    return nullptr;
}

// The table's own copy of `name`; "" if no route has that sub-resource.
std::string_view known_subresource(std::string_view name) {
    for (const Operation& operation : all_operations()) {
        if (operation.route.subresource == name) return operation.route.subresource;
    }
    return {};
}

bool is_write(std::string_view method) {
    return method == "PUT" || method == "POST" || method == "DELETE";
}

S3Error not_offered(std::string_view parameter) {
    return {ErrorCode::kNotImplemented,
            "A query parameter that you provided implies functionality that is not implemented",
            {{"Parameter", std::string(parameter)}},
            {}};
}

// Clients put the bucket into the host name when they can. Taken for a path-style request it would
// be about another bucket.
S3Error misplaced_bucket(const RequestHead& head, const std::string& message) {
    return {ErrorCode::kInvalidRequest, message + advice_on_path_style(head), {}, {}};
}

S3Error not_allowed(const RequestHead& head) {
    S3Error error{ErrorCode::kMethodNotAllowed, {}, {}, {}};
    error.details.emplace_back("Method", head.method);
    error.details.emplace_back("ResourceType", "OBJECT");
    return error;
}

// Keys that any operation may come with: those of the signature, what begins with x-, which AWS
// leaves to its users, overrides of headers that only a read answers with, and headers that older
// SDKs repeat in the URLs they sign.
bool is_common(std::string_view name) {
    static constexpr std::array<std::string_view, 7> kHeaders = {
        "cache-control",  "content-disposition", "content-encoding", "content-language",
        "content-length", "content-md5",         "content-type"};
    const std::string lower = base::lower_case(name);
    return lower.starts_with("x-") || name.starts_with("response-") ||
           is_signature_v2_param(name) || std::ranges::find(kHeaders, lower) != kHeaders.end();
}

// AWS's sub-resources that have no row. With a value, such a name is the sender's own parameter, as
// in ?session=7.
bool is_lacking_subresource(const QueryParam& param) {
    static constexpr auto kLacking = std::to_array<std::string_view>(
        {"annotation", "metadataAnnotationTable", "metadataInventoryTable", "metadataJournalTable",
         "part", "renameObject", "restore", "select", "session", "torrent"});
    return param.value.empty() && std::ranges::find(kLacking, param.name) != kLacking.end();
}

// A read ignores what it does not know, as AWS does: web pages add such keys to get past caches.
S3Result<> check_params(const RequestHead& head, std::string_view subresource,
                        std::string_view takes) {
    for (const QueryParam& param : head.query) {
        if (param.name == subresource || is_common(param.name)) continue;
        // It has become a header, except in a form.
        if (is_condition_param(param.name) && head.header(base::lower_case(param.name))) continue;
        if (takes.find(" " + param.name + " ") != std::string_view::npos) continue;
        if (is_write(head.method) || is_lacking_subresource(param)) {
            return std::unexpected(not_offered(param.name));
        }
    }
    return {};
}

// A PUT of object data has both partNumber and uploadId, or neither.
S3Result<> check_part_params(const RequestHead& head, const Route& plain) {
    if (plain.level != Level::kObject || plain.method != "PUT") return {};
    if (plain.subresource.empty() && head.has_param("partNumber")) {
        return refuse(ErrorCode::kInvalidArgument,
                      "This operation does not accept partNumber without uploadId");
    }
    if (plain.subresource == "uploadId" && !head.has_param("partNumber")) {
        return refuse(ErrorCode::kInvalidArgument,
                      "This operation does not accept uploadId without partNumber");
    }
    return {};
}

// `plain`, or the variant of its route that the request asks for.
S3Result<const Operation*> choose_variant(const RequestHead& head, const Operation* plain) {
    const auto find = [&r = plain->route](Variant variant) {
        return find_route(r.level, r.method, r.subresource, variant);
    };
    if (head.header("x-amz-copy-source")) {
        if (const Operation* const copy = find(Variant::kCopySource)) return copy;
        return refuse(ErrorCode::kInvalidArgument,
                      "You can only specify a copy source header for copy requests.");
    }
    const std::string_view list_type = head.param("list-type").value_or("");
    if (const Operation* const v2 = list_type.empty() ? nullptr : find(Variant::kListType2)) {
        if (list_type == "2") return v2;
        return refuse(ErrorCode::kInvalidArgument, "Invalid List Type specified in Request");
    }
    if (const Operation* const listen =
            head.has_param("events") ? find(Variant::kEvents) : nullptr) {
        return listen;
    }
    const Operation* const by_id = head.has_param("id") ? find(Variant::kId) : nullptr;
    return by_id != nullptr ? by_id : plain;
}

// SDKs say in x-id which operation they mean.
S3Result<> check_x_id(const RequestHead& head, const Operation& found) {
    const auto stated = head.param("x-id");
    if (!stated || stated->empty() || *stated == found.name) return {};
    return std::unexpected(
        misplaced_bucket(head, "The URL says x-id=" + base::as_valid_utf8(*stated) +
                                   ", but it is the one of " + std::string(found.name) + "."));
}

// Whether the query names a sub-resource, known or not.
bool has_subresource(const RequestHead& head) {
    return std::ranges::any_of(head.query, [](const QueryParam& param) {
        const bool is_ours = !known_subresource(param.name).empty();
        return !param.name.empty() && (is_ours || (param.value.empty() && !is_common(param.name)));
    });
}

std::unexpected<S3Error> refuse_unknown(const RequestHead& head, Level level) {
    const bool has_other = has_subresource(head);
    if (level == Level::kService && (has_other || head.has_param("list-type"))) {
        return std::unexpected(misplaced_bucket(head, "The URL names no bucket."));
    }
    if (has_other && (head.method == "GET" || is_write(head.method))) {
        return refuse(ErrorCode::kNotImplemented, "This operation is not implemented.");
    }
    if (level == Level::kBucket && head.method == "POST") {
        S3Error error{ErrorCode::kPreconditionFailed, {}, {}, {}};
        error.details.emplace_back("Condition",
                                   "Bucket POST must be of the enclosure-type multipart/form-data");
        return std::unexpected(std::move(error));
    }
    return std::unexpected(not_allowed(head));
}

}  // namespace

bool is_form_upload(const RequestHead& head, Level level) {
    return level == Level::kBucket && head.method == "POST" && !head.has_param("delete") &&
           base::lower_case(head.header("content-type").value_or(""))
               .starts_with("multipart/form-data");
}

S3Result<std::string_view> subresource_of(const RequestHead& head) {
    std::string_view found;
    for (const QueryParam& param : head.query) {
        if (param.name.empty()) continue;
        const std::string_view known = known_subresource(param.name);
        if (known.empty()) continue;
        if (!found.empty()) {
            return refuse(ErrorCode::kInvalidArgument,
                          "Conflicting or repeated sub-resources in the query string.");
        }
        found = known;
    }
    return found;
}

S3Result<const Operation*> route(const RequestHead& head, Level level) {
    TRY(check_minio_params(head));
    TRY_ASSIGN(const std::string_view subresource, subresource_of(head));
    if (is_form_upload(head, level)) {
        if (!subresource.empty()) return std::unexpected(not_offered(subresource));
        TRY(check_params(head, {}, {}));
        return &kPostObject;
    }
    const Operation* const plain = find_route(level, head.method, subresource, Variant::kPlain);
    if (plain == nullptr) return refuse_unknown(head, level);
    if (level == Level::kService && head.has_param("list-type")) return refuse_unknown(head, level);
    TRY(check_part_params(head, plain->route));
    TRY_ASSIGN(const Operation* const found, choose_variant(head, plain));
    TRY(check_x_id(head, *found));
    TRY(check_params(head, subresource, found->route.params));
    return found;
}

}  // namespace hamster::s3
