// The S3 handlers for reading bucket settings that Hamster does not support, such as logging or
// acceleration. Provisioning tools and SDKs read all settings, so each handler responds as AWS does
// for a new bucket. The operation's row in s3/front/operations.cc gives that response in the
// template arguments of its handler.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "s3/front/context.h"

namespace hamster::s3::ops {

// Both authorize the request first. `root` and `content` outlive the task.
runtime::Task<S3Result<Reply>> answer_default(Context* context, const VerifiedRequest* request,
                                              std::string_view root, std::string_view content);
runtime::Task<S3Result<Reply>> answer_missing(Context* context, const VerifiedRequest* request,
                                              ErrorCode missing);

// A string literal as a template argument.
template <std::size_t N>
struct Literal {
    consteval Literal(const char (&text)[N]) { std::ranges::copy(text, chars.begin()); }
    [[nodiscard]] constexpr std::string_view view() const { return {chars.data(), N - 1}; }
    std::array<char, N> chars{};
};

// Responds with the document <kRoot>kContent</kRoot>.
template <Literal kRoot, Literal kContent = "">
runtime::Task<S3Result<Reply>> default_setting(Context* context, const VerifiedRequest* request,
                                               RequestBody*) {
    return answer_default(context, request, kRoot.view(), kContent.view());
}

// Responds with an empty list of configurations.
template <Literal kRoot>
runtime::Task<S3Result<Reply>> empty_setting_list(Context* context, const VerifiedRequest* request,
                                                  RequestBody*) {
    return answer_default(context, request, kRoot.view(), "<IsTruncated>false</IsTruncated>");
}

// Fails with `kMissing`, the error that says that the bucket has no such setting.
template <ErrorCode kMissing>
runtime::Task<S3Result<Reply>> no_setting(Context* context, const VerifiedRequest* request,
                                          RequestBody*) {
    return answer_missing(context, request, kMissing);
}

}  // namespace hamster::s3::ops
