#include "transfer/import/fetch.h"

#include <fmt/format.h>

#include <utility>

#include "base/encoding.h"
#include "s3/ops/foreign/judging.h"
#include "transfer/import/listed.h"
#include "transfer/import/source_body.h"

namespace hamster::transfer {

using runtime::Task;

namespace {

// Then the stricter mode cannot follow.
bool outlasts_compliance(const proto::Version& here, const proto::Version& there,
                         std::uint64_t now_ms) {
    return there.retention().mode() == proto::RETENTION_COMPLIANCE &&
           there.retention().until_ms() > now_ms &&
           here.retention().mode() == proto::RETENTION_GOVERNANCE &&
           here.retention().until_ms() > there.retention().until_ms();
}

// The store does not know the request, but does not say so in the words of S3.
bool is_misunderstood(const s3client::Failure& failure) {
    if (failure.is_unusable) return true;
    if (failure.is_passing() || is_key_refused(failure)) return false;
    return failure.status == 200 || failure.status == 400 || failure.status == 405;
}

}  // namespace

bool is_rewritten(const proto::Version& here, const s3::ops::ForeignVersion& there) {
    if (!here.origin().shows_ms() || !here.origin().version().empty() ||
        here.modified_ms() == there.foreign.modified_ms()) {
        return false;
    }
    s3::ops::ForeignVersion judged = there;
    if (!s3::ops::judge_foreign(&judged, false)) return false;
    proto::ObjectHeaders ours = here.headers();
    ours.clear_tags();
    judged.version.mutable_headers()->clear_tags();
    return ours.SerializeAsString() != judged.version.headers().SerializeAsString();
}

VersionFetch::VersionFetch(const FetchPlace* place, const s3client::ListedVersion& listed,
                           proto::Foreign foreign)
    : place_(place),
      name_{.bucket = place->bucket,
            .key = listed.key,
            .id = listed.id.empty() && place->has_versions ? "null" : listed.id},
      version_{.key = listed.key, .foreign = std::move(foreign)} {
    version_.version.set_delete_marker(listed.is_marker);
    version_.version.set_size(listed.is_marker ? 0 : listed.size);
}

bool VersionFetch::is_locked() const {
    return version_.version.has_retention() ||
           version_.version.legal_hold() == proto::LEGAL_HOLD_ON;
}

std::optional<s3client::Call> VersionFetch::proven_call() const {
    if (proven_method_.empty()) return std::nullopt;
    s3client::Call request = s3client::call_for(proven_method_, name_);
    if (proven_method_ == "GET" && version_.version.size() > 0) {
        request.headers.push_back({"range", "bytes=0-0"});
    }
    return request;
}

s3client::Call VersionFetch::call(std::string method) const {
    s3client::Call request = s3client::call_for(std::move(method), name_);
    // Only a null version can be overwritten. If the key has others, SeaweedFS holds the condition
    // against the newest one: then only described() looks.
    if (name_.id.empty()) {
        request.headers.push_back({"if-match", '"' + version_.foreign.etag() + '"'});
    }
    return request;
}

Fetched<s3client::Described> VersionFetch::described(const http::Head& head) const {
    auto source = s3client::described_in(head);
    if (!source) return std::unexpected(FetchFault{.there = std::move(source.error())});
    // Not every store heeds if-match.
    const std::string& etag = source->version.etag();
    if (version_.foreign.origin().version().empty() && !etag.empty() &&
        etag != version_.foreign.etag()) {
        return std::unexpected(
            FetchFault{.there = {.status = 412, .message = "its ETag is not as listed"}});
    }
    return std::move(*source);
}

bool VersionFetch::etag_is_md5() const {
    return version_.version.encryption().kind() == proto::Encryption::NONE &&
           !md5_in_etag(version_.foreign.etag()).empty();
}

Task<Fetched<s3client::Described>> VersionFetch::head(s3client::Call request) {
    const auto answer = co_await place_->run->source()->ask(std::move(request));
    if (!answer) co_return std::unexpected(FetchFault{.there = answer.error()});
    co_return described(answer->head);
}

Task<Fetched<>> VersionFetch::adopt(s3client::Described source, bool asks_for_tags,
                                    std::vector<proto::Pair> tags_here) {
    if (source.version.size() != version_.version.size()) {
        co_return std::unexpected(
            FetchFault{.there = {.status = 412, .message = "its size is not as listed"}});
    }
    not_kept_ = std::move(source.not_kept);
    left_out_.clear();
    version_.version = std::move(source.version);
    version_.foreign.clear_checksum();
    if (!version_.version.checksum().value().empty()) {
        *version_.foreign.mutable_checksum() = version_.version.checksum();
    }
    if (source.has_event_hold) {
        version_.version.set_legal_hold(proto::LEGAL_HOLD_ON);
        not_kept_.emplace_back(
            "its event hold. A legal hold takes its place: when the event comes, extend the "
            "retention, then lift that hold");
    }
    if (source.tags == 0 && !asks_for_tags) co_return Fetched<>();
    co_return co_await adopt_tags(source.tags > 0, std::move(tags_here));
}

Task<Fetched<>> VersionFetch::adopt_tags(bool are_counted, std::vector<proto::Pair> tags_here) {
    const auto tags = co_await s3client::tags_of(place_->run->source(), name_);
    if (!tags && !are_counted && tags_here.empty() && is_misunderstood(tags.error())) {
        not_kept_.push_back("its tags, if it has any: " + tags.error().text());
        co_return Fetched<>();
    }
    if (tags && tags->empty() && are_counted && !place_->get_counts_tags) {
        not_kept_.emplace_back("its tags: the source counts some, but shows none");
    }
    if (!tags) {
        if (tags.error().code != "AccessDenied") {
            co_return std::unexpected(FetchFault{.there = tags.error()});
        }
        left_out_ =
            "its tags cannot be read: the key of the source needs s3:GetObjectTagging, or "
            "s3:GetObjectVersionTagging";
    }
    for (const proto::Pair& tag : tags ? *tags : tags_here) {
        if (tag.name().starts_with("aws:")) {
            not_kept_.push_back("AWS's own tag " + s3client::one_line(tag.name()));
        } else {
            *version_.version.mutable_headers()->add_tags() = tag;
        }
    }
    co_return Fetched<>();
}

Task<Fetched<s3::ops::Taken>> VersionFetch::attempt(std::optional<proto::Version> here) {
    constexpr std::uint64_t kLargestPiece = 5ULL << 30U;  // S3
    has_got_further_ = false;
    if (version_.version.delete_marker()) {
        if (here) co_return s3::ops::Taken{.result = s3::ops::Taken::Result::kUnchanged};
        const s3::ops::ForeignBody none;
        auto taken = co_await place_->intake->put(version_, none);
        if (!taken) co_return std::unexpected(FetchFault{.here = std::move(taken.error())});
        co_return std::move(*taken);
    }
    if (here) {
        auto taken = co_await follow(std::move(*here));
        if (!taken || taken->result != s3::ops::Taken::Result::kMissing) co_return taken;
    }
    const std::uint64_t size = version_.version.size();
    if (size > kLargestPiece || parts_in_etag(version_.foreign.etag()) > 0) {
        auto taken = co_await fetch_in_parts();
        if (taken || taken.error().there.status != 416 || has_refused_a_part_) co_return taken;
        // Its part numbers have gaps, or a part is empty. Ranges of bytes still work.
        has_refused_a_part_ = true;
        co_await abandon();
        co_return co_await fetch_in_parts();
    }
    co_return co_await fetch_whole();
}

Task<Fetched<>> VersionFetch::keep_hidden_locks(const proto::Version* here) {
    proto::Version& there = version_.version;
    if (here->has_retention() && !there.has_retention()) {
        const auto hidden = co_await s3client::is_hidden(place_->run->source(), name_, "retention");
        if (!hidden) co_return std::unexpected(FetchFault{.there = hidden.error()});
        if (*hidden) {
            *there.mutable_retention() = here->retention();
            left_out_ =
                "its retention cannot be read: the key of the source needs s3:GetObjectRetention";
        }
    }
    if (here->legal_hold() == proto::LEGAL_HOLD_ON && there.legal_hold() != proto::LEGAL_HOLD_ON) {
        const auto hidden =
            co_await s3client::is_hidden(place_->run->source(), name_, "legal-hold");
        if (!hidden) co_return std::unexpected(FetchFault{.there = hidden.error()});
        if (*hidden) {
            there.set_legal_hold(proto::LEGAL_HOLD_ON);
            left_out_ =
                "its legal hold cannot be read: the key of the source needs s3:GetObjectLegalHold";
        }
    }
    co_return Fetched<>();
}

Task<Fetched<s3::ops::Taken>> VersionFetch::follow(proto::Version here) {
    auto source = co_await head(call("HEAD"));
    CO_TRY(source);
    std::vector<proto::Pair> tags(here.headers().tags().begin(), here.headers().tags().end());
    const bool asks_for_tags = !place_->head_counts_tags || !tags.empty();
    auto adopted = co_await adopt(std::move(*source), asks_for_tags, std::move(tags));
    CO_TRY(adopted);
    auto kept = co_await keep_hidden_locks(&here);
    CO_TRY(kept);
    if (outlasts_compliance(here, version_.version, place_->run->context().metadata->stamp_now())) {
        left_out_ = fmt::format(
            "its retention is COMPLIANCE until {} at the source. Here it is GOVERNANCE until a "
            "later date, which an import never shortens. Give it the date of the source here, and "
            "import again",
            base::iso8601(version_.version.retention().until_ms()));
    }
    if (is_rewritten(here, version_)) {
        left_out_ =
            "the source has written it again in the same second, with other metadata. Delete it "
            "here, and import again";
    }
    proven_method_ = "HEAD";
    auto taken = co_await place_->intake->follow(version_);
    if (!taken) co_return std::unexpected(FetchFault{.here = std::move(taken.error())});
    co_return std::move(*taken);
}

Task<Fetched<s3::ops::Taken>> VersionFetch::fetch_whole() {
    auto response = co_await place_->run->source()->open(call("GET"));
    if (!response) co_return std::unexpected(FetchFault{.there = response.error()});
    CO_TRY_ASSIGN(s3client::Described source, described(response->head()));
    auto adopted = co_await adopt(std::move(source), !place_->get_counts_tags);
    CO_TRY(adopted);
    ImportedBody bytes(place_->run, std::move(*response), version_.version.size());
    s3::ops::ForeignBody body{.source = &bytes, .size = version_.version.size()};
    if (etag_is_md5()) body.md5 = md5_in_etag(version_.foreign.etag());
    if (version_.foreign.checksum().type() != proto::CHECKSUM_TYPE_COMPOSITE) {
        body.checksum = version_.foreign.checksum();
    }
    auto taken = co_await place_->intake->put(version_, std::move(body));
    if (!taken) co_return std::unexpected(bytes.fault_for(std::move(taken.error())));
    proven_method_ = "GET";
    co_return std::move(*taken);
}

}  // namespace hamster::transfer
