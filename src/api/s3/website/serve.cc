#include "s3/website/serve.h"

#include <string>
#include <utility>

#include "kv/cold_reads.h"
#include "s3/audit/records.h"
#include "s3/front/cross_origin.h"
#include "s3/front/operations.h"
#include "s3/ops/access.h"
#include "s3/trace/reason.h"
#include "s3/trace/trace.h"
#include "s3/website/browser_request.h"
#include "s3/website/redirect.h"

namespace hamster::s3::website {

namespace {

constexpr std::string_view kMovedHeader = "x-amz-website-redirect-location";

struct Page {
    proto::Website site;
    std::string key;
    bool has_moved = false;  // read without authorization: only disables conditions
};

// nullopt: the bucket is no website.
Result<std::optional<Page>> page_in(const meta::View& view, const std::string& name,
                                    const std::string& path) {
    TRY_ASSIGN(const auto bucket, view.bucket(name));
    const auto id = bucket ? base::BucketId::from_bytes(bucket->bucket_id()) : std::nullopt;
    if (!id) return std::nullopt;
    TRY_ASSIGN(auto setting, view.setting(*id, proto::BucketSetting::kWebsite));
    if (!setting) return std::nullopt;
    Page page{std::move(*setting->mutable_website()), path};
    if (path.empty() || path.ends_with('/')) page.key += page.site.index();
    if (!check_key(page.key)) return page;
    TRY_ASSIGN(const auto version, meta::version_head(view, *id, page.key));
    page.has_moved = version && !version->headers().website_redirect().empty();
    return page;
}

runtime::Task<S3Result<Page>> find_page(Context* context, std::string bucket, std::string path) {
    const auto view = co_await context->metadata->view();
    if (!view) co_return std::unexpected(from_error(view.error()));
    const auto find = [&] { return page_in(*view, bucket, path); };
    auto found = co_await kv::read(&context->world->pool, find);
    if (!found) co_return std::unexpected(from_error(found.error()));
    if (!*found) co_return no_site();
    co_return std::move(**found);
}

runtime::Task<S3Result<Reply>> read_page(Context* context, VerifiedRequest request,
                                         RequestBody* body) {
    CO_TRY(check_key(request.key()));
    auto reply = co_await run_operation(context, &request, body);
    co_return reply;
}

// Whether the object is there, and the caller may read it.
runtime::Task<S3Result<bool>> is_readable(Context* context, const VerifiedRequest* request,
                                          std::string key) {
    if (!check_key(key)) co_return false;
    const AuthzRequest question{.operation = &request->operation(),
                                .bucket = request->bucket(),
                                .key = key,
                                .is_optional = true};
    auto access = co_await ops::open_named_bucket(context, request, question, "");
    if (!access && access.error().code == ErrorCode::kAccessDenied) co_return false;
    CO_TRY(access);
    const auto found = access->outline_of(key, std::nullopt);
    if (!found) co_return std::unexpected(from_error(found.error()));
    co_return found->has_value() && !(*found)->head().delete_marker();
}

// Browsers take modules and style sheets only with their proper type, whatever other headers say.
// boto3 and Terraform upload all files without one.
void add_missing_type(std::string_view key, Reply* reply) {
    constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
        {".js", "text/javascript"},
        {".mjs", "text/javascript"},
        {".css", "text/css"},
        {".wasm", "application/wasm"}};
    for (auto& [name, value] : reply->headers) {
        if (name != "Content-Type" || !value.ends_with("/octet-stream")) continue;
        for (const auto& [ending, type] : kTypes) {
            if (key.ends_with(ending)) value = type;
        }
    }
}

Reply unless_moved(Reply reply) {
    for (const auto& [name, value] : reply.headers) {
        if (name == kMovedHeader) return redirect_to(301, value);
    }
    return reply;
}

// The site's own answer to `error`; else that error.
runtime::Task<S3Result<Reply>> answer_error(Context* context, const VerifiedRequest* request,
                                            RequestBody* body, const proto::Website* site,
                                            S3Error error) {
    const ErrorRow& row = row_of(error.code);
    if (auto moved = redirect_by_rules(*site, *request, *context->settings, row.status)) {
        co_return std::move(*moved);
    }
    // 412 and 416 are about an object that is there, and a program reads them.
    if (site->error_key().empty() || row.status < 400 || row.status > 404) {
        co_return std::unexpected(std::move(error));
    }
    VerifiedRequest document = request->for_page(site->error_key(), true);
    auto reply = co_await read_page(context, std::move(document), body);
    if (!reply && row_of(reply.error().code).status < 500) {
        co_return std::unexpected(std::move(error));
    }
    CO_TRY(reply);
    // They would be taken for those of the path that was asked for.
    std::erase_if(reply->headers, [](const auto& header) {
        return header.first == "ETag" || header.first == "Last-Modified" ||
               header.first == "Accept-Ranges" || header.first.starts_with("x-amz-");
    });
    reply->status = row.status;
    reply->error_code = row.name;
    reply->header("x-amz-error-code", std::string(row.name));
    if (is_traced(*context)) reply->note().reason = reason_of(error);
    co_return reply;
}

}  // namespace

runtime::Task<S3Result<Reply>> serve_page(Context* context, const VerifiedRequest* request,
                                          RequestBody* body) {
    CO_TRY_ASSIGN(const Page& page, co_await find_page(context, request->bucket(), request->key()));
    if (auto moved = redirect_by_rules(page.site, *request, *context->settings, 0)) {
        co_return std::move(*moved);
    }
    VerifiedRequest wanted = request->for_page(page.key, page.has_moved);
    auto reply = co_await read_page(context, std::move(wanted), body);
    if (reply) {
        add_missing_type(page.key, &*reply);
        co_return unless_moved(std::move(*reply));
    }

    const S3Error& error = reply.error();
    const bool may_be_missing =
        error.code == ErrorCode::kNoSuchKey || error.code == ErrorCode::kAccessDenied;
    if (may_be_missing && page.key == request->key()) {
        CO_TRY_ASSIGN(auto is_folder,
                      co_await is_readable(context, request, page.key + "/" + page.site.index()));
        if (is_folder) co_return redirect_to_folder(*request);
    }
    auto answer = co_await answer_error(context, request, body, &page.site, error);
    if (answer) note_refusal(*context, *request, error);  // the session sees no error then
    co_return answer;
}

runtime::Task<S3Result<Reply>> serve_preflight(Context* context, Address address,
                                               CorsRequest question) {
    CO_TRY(co_await find_page(context, address.bucket, address.key));
    auto reply = co_await answer_preflight(context, std::move(address), std::move(question));
    co_return reply;
}

}  // namespace hamster::s3::website
