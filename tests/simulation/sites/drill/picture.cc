#include "sites/drill/picture.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding.h"

namespace hamster::simulation::sites {

namespace {

std::string take_property(Seen& seen, const std::string& name) {
    const auto found = seen.properties.extract("x-amz-" + name);
    return found.empty() ? "" : found.mapped();
}

Task<std::string> read_detail(Stage* stage, const Site* site, Seen* seen, std::string what) {
    const S3Reply reply = co_await stage->insist(
        site, request_of("GET", seen->entry.key, std::move(what), seen->entry.id));
    if (reply.code() == "NoSuchVersion" || reply.code() == "NoSuchKey") seen->status = 404;
    co_return reply.ok() ? reply.body : "";
}

Task<void> read_version(Stage* stage, const Site* site, Seen* seen) {
    S3Request request = request_of("GET", seen->entry.key, "", seen->entry.id);
    request.headers.emplace_back("x-amz-checksum-mode", "ENABLED");
    S3Reply reply = co_await stage->insist(site, std::move(request));
    seen->status = reply.status;
    if (reply.ok()) {
        seen->properties = properties_of(reply);
        seen->bytes = std::move(reply.body);
        seen->encryption = take_property(*seen, "server-side-encryption");
        seen->encryption += take_property(*seen, "server-side-encryption-aws-kms-key-id");
        seen->lock = {take_property(*seen, "object-lock-legal-hold") == "ON",
                      take_property(*seen, "object-lock-mode"),
                      take_property(*seen, "object-lock-retain-until-date")};
        if (take_property(*seen, "tagging-count").empty()) co_return;
    } else if (stage->plan.has_locks) {
        const std::string hold = co_await read_detail(stage, site, seen, "legal-hold");
        const std::string retention = co_await read_detail(stage, site, seen, "retention");
        seen->lock = {xml_text(hold, "Status") == "ON", xml_text(retention, "Mode"),
                      xml_text(retention, "RetainUntilDate")};
    }
    const std::string tagging = co_await read_detail(stage, site, seen, "tagging");
    for (const std::string& tag : xml_elements(tagging, "Tag"))
        seen->tags += "<Tag>" + tag + "</Tag>";
}

Task<void> read_settings(Stage* stage, const Site* site, Picture* picture) {
    S3Reply reply = co_await stage->insist(site, request_of("GET", "", "lifecycle"));
    if (reply.ok()) picture->lifecycle = reply.body;
    if (!stage->plan.drill.has_settings) co_return;
    reply = co_await stage->insist(site, request_of("GET", "", "policy"));
    picture->is_public = reply.ok() && reply.body.contains("Allow");
    reply = co_await stage->insist(site, request_of("GET", "", "object-lock"));
    picture->retention_days = base::parse_u64(xml_text(reply.body, "Days")).value_or(0);
}

}  // namespace

const Seen* Picture::find(const Name& name) const {
    const auto found = std::ranges::find_if(versions, [&name](const Seen& seen) {
        return seen.entry.id == name.second && seen.entry.key == name.first;
    });
    return found == versions.end() ? nullptr : &*found;
}

const Seen* Picture::newest(const std::string& key) const {
    const auto found =
        std::ranges::find_if(versions, [&key](const Seen& seen) { return seen.entry.key == key; });
    return found == versions.end() ? nullptr : &*found;
}

const Seen* Picture::current(const std::string& key) const {
    const Seen* const top = newest(key);
    return top == nullptr || top->entry.is_marker ? nullptr : top;
}

std::string Picture::text() const {
    std::string out;
    for (const Seen& seen : versions) {
        out += fmt::format("\n  {} {} {} {}{} {} {} {}", seen.entry.text(), seen.entry.facts,
                           seen.status, seen.lock.is_held ? "held " : "", seen.lock.mode,
                           seen.lock.until, seen.encryption, seen.tags);
    }
    return out;
}

Task<Picture> take_picture(Stage* stage, const Site* site, std::vector<s3::SigningIdentity> pairs) {
    Picture picture;
    const S3Reply listing = co_await stage->insist(site, request_of("GET", "", "versions"));
    picture.has_bucket = listing.ok();
    if (!picture.has_bucket) co_return picture;
    for (Entry& entry : entries_of(listing)) {
        Seen seen{.entry = std::move(entry)};
        if (!seen.entry.is_marker) co_await read_version(stage, site, &seen);
        if (seen.status != 404) picture.versions.push_back(std::move(seen));
    }
    co_await read_settings(stage, site, &picture);
    for (const s3::SigningIdentity& pair : pairs) {
        S3Request request = request_of("HEAD", "");
        request.signer = pair;
        const S3Reply reply = co_await stage->insist(site, std::move(request));
        if (reply.ok()) picture.working_pairs.insert(pair.access_key_id);
    }
    const std::int64_t ahead_ms = std::max<std::int64_t>(stage->plan.second_clock_ms, 0);
    picture.taken_ms = stage->sim.harness().clock.unix_ms() + static_cast<std::uint64_t>(ahead_ms);
    co_return picture;
}

}  // namespace hamster::simulation::sites
