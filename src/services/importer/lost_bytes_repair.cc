#include "importer/lost_bytes_repair.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "importer/walks.h"
#include "meta/schema/origin.h"

namespace hamster::importer {

using runtime::Task;

namespace {

Task<Result<std::string>> range_at_source(ImportRun* run, s3client::VersionName name,
                                          objects::ByteRange range) {
    constexpr std::uint32_t kMostAttempts = 6;
    s3client::Call call = s3client::call_for("GET", name);
    call.headers.push_back(
        {"range", fmt::format("bytes={}-{}", range.offset, range.offset + range.length - 1)});
    call.max_answer_bytes = range.length;
    for (std::uint32_t failures = 1; !run->is_over(); ++failures) {
        co_await run->throttle().take(range.length);
        auto answer = co_await run->source()->ask(call);
        if (answer) {
            if (answer->body.size() != range.length)
                co_return fail(Code::kInvalid, "the source sends other bytes than were asked for");
            run->note_success();
            co_return std::move(answer->body);
        }
        const std::string why = "it cannot be read at the source: " + answer.error().text();
        if (!answer.error().is_transient() || failures == kMostAttempts)
            co_return fail(Code::kUnavailable, why);
        co_await run->back_off(failures, why);
    }
    co_return fail(Code::kClosed, "the import has ended");
}

}  // namespace

Task<Result<void>> fetch_lost_bytes(ImportRun* run, proto::ImportBucket bucket,
                                    s3client::ListedVersion version) {
    const transfer::Context& context = run->context();
    reconcile::VersionPlace place{bucket.name(), version.key, meta::name_of_origin(version.id)};
    reconcile::OtherCopy copy{
        .fetch = [run, name = name_at_source(bucket, version)](
                     objects::ByteRange range) { return range_at_source(run, name, range); },
        .loop = context.world->executor};
    co_return co_await context.lost_bytes->put_back(std::move(place), std::move(copy),
                                                    run->caller(), context.key_ring);
}

}  // namespace hamster::importer
