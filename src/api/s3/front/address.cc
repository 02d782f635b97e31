#include "s3/front/address.h"

#include <ranges>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "base/text.h"
#include "meta/schema/limits.h"
#include "s3/front/bucket_name.h"

namespace hamster::s3 {

namespace {

std::string lower_host_without_port(std::string_view host) {
    if (host.starts_with('[')) return {};  // IPv6 literal: never a bucket
    return base::lower_case(host.substr(0, host.find(':')));
}

// What stands before `.domain`; empty: nothing does.
std::string_view label_under(std::string_view host, std::string_view domain) {
    if (host.size() <= domain.size() + 1 || !host.ends_with(domain)) return {};
    host.remove_suffix(domain.size());
    return host.ends_with('.') ? host.substr(0, host.size() - 1) : std::string_view();
}

S3Result<> decode_key(std::string_view raw, Address& out) {
    auto key = base::uri_decode(raw);
    if (!key || !base::is_valid_utf8(*key)) return refuse(ErrorCode::kInvalidUri);
    out.key = std::move(*key);
    return check_key(out.key);
}

S3Result<> decode_bucket(std::string_view raw, Address& out) {
    auto name = base::uri_decode(raw);
    if (!name) return refuse(ErrorCode::kInvalidUri);
    if (!is_valid_bucket_name(*name)) [[unlikely]] {
        S3Error error{ErrorCode::kInvalidBucketName, {}, {}, {}};
        if (base::is_valid_utf8(*name)) error.details.emplace_back("BucketName", *name);
        return std::unexpected(std::move(error));
    }
    out.bucket = std::move(*name);
    return {};
}

}  // namespace

std::string bucket_of_host(const RequestHead& head, std::string_view domain,
                           std::string_view public_host) {
    const std::string host = lower_host_without_port(head.header("host").value_or(""));
    if (host == public_host) return {};
    return std::string(label_under(host, domain_above(host, domain)));
}

bool is_ready_check(const RequestHead& head, std::string_view domain,
                    std::string_view public_host) {
    return head.raw_path == kReadyPath && (head.method == "GET" || head.method == "HEAD") &&
           bucket_of_host(head, domain, public_host).empty();
}

std::string domain_of(std::string_view text) {
    if (const auto scheme = text.find("://"); scheme != std::string_view::npos) {
        text.remove_prefix(scheme + 3);
    }
    text = text.substr(0, text.find_first_of(":/"));
    if (text.starts_with('*')) text.remove_prefix(1);
    while (text.starts_with('.')) text.remove_prefix(1);
    while (text.ends_with('.')) text.remove_suffix(1);
    return base::lower_case(text);
}

std::string domains_of(std::string_view list) {
    std::string all;
    for (const auto item : std::views::split(list, ',')) {
        const std::string one = domain_of(base::trim_whitespace(std::string_view(item)));
        if (!one.empty()) all.append(all.empty() ? "" : ",").append(one);
    }
    return all;
}

std::string_view domain_above(std::string_view host, std::string_view domains) {
    std::string_view longest;
    for (const auto item : std::views::split(domains, ',')) {
        const std::string_view one(item);
        const bool fits = host == one || !label_under(host, one).empty();
        if (fits && one.size() > longest.size()) longest = one;
    }
    return longest.empty() ? "localhost" : longest;
}

S3Result<> check_key(std::string_view key) {
    if (key.size() > meta::kMaxKeyBytes) {
        S3Error error{ErrorCode::kKeyTooLong, {}, {}, {}};
        error.details.emplace_back("Size", std::to_string(key.size()));
        error.details.emplace_back("MaxSizeAllowed", std::to_string(meta::kMaxKeyBytes));
        return std::unexpected(std::move(error));
    }
    if (key.empty() || !base::is_valid_utf8(key)) return refuse(ErrorCode::kInvalidUri);
    return {};
}

S3Result<Address> parse_address(const RequestHead& head, std::string_view domain,
                                std::string_view public_host) {
    std::string_view rest = head.raw_path;
    if (!rest.starts_with('/')) return refuse(ErrorCode::kInvalidUri);
    rest.remove_prefix(1);

    Address address;
    const std::string host_bucket = bucket_of_host(head, domain, public_host);
    address.is_in_host = !host_bucket.empty();
    std::string_view raw_bucket = host_bucket;
    if (host_bucket.empty()) {
        if (rest.empty()) return address;
        const std::size_t slash = rest.find('/');
        raw_bucket = rest.substr(0, slash);
        rest = slash == std::string_view::npos ? std::string_view() : rest.substr(slash + 1);
    }
    TRY(decode_bucket(raw_bucket, address));
    address.level = Level::kBucket;
    if (rest.empty()) return address;

    TRY(decode_key(rest, address));
    address.level = Level::kObject;
    return address;
}

}  // namespace hamster::s3
