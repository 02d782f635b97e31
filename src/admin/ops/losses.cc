#include "admin/ops/losses.h"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <utility>

#include "base/encoding.h"
#include "reconcile/losses/losses.h"
#include "reconcile/reconciler.h"

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

constexpr std::size_t kLossesAtOnce = 100;  // rows, which are read on the control loop

// The fields of a request; those that are absent, or of another type, are nullopt.
class LossRequest {
  public:
    static Result<LossRequest> parse(std::string_view text) {
        boost::system::error_code error;
        const json::value parsed = json::parse({text.data(), text.size()}, error);
        if (error || !parsed.is_object()) return fail(Code::kInvalid, "send a JSON object");
        return LossRequest(parsed.get_object());
    }
    [[nodiscard]] std::optional<std::string> text(const char* name) const {
        const json::value* value = fields_.if_contains(name);
        if (value == nullptr || !value->is_string()) return std::nullopt;
        return std::string(value->get_string().data(), value->get_string().size());
    }
    [[nodiscard]] Result<std::uint64_t> number(const char* name) const {
        const json::value* value = fields_.if_contains(name);
        if (value == nullptr || !value->is_int64() || value->get_int64() < 0) {
            return fail(Code::kInvalid, fmt::format("send a number as \"{}\"", name));
        }
        return static_cast<std::uint64_t>(value->get_int64());
    }
    [[nodiscard]] Result<reconcile::VersionPlace> version() const {
        auto bucket = text("bucket");
        auto key = text("key");
        const auto id = text("version_id");
        if (!bucket || !key || !id) {
            return fail(Code::kInvalid, R"(send "bucket", "key" and "version_id")");
        }
        const auto version = *id == "null" ? base::VersionId{} : base::VersionId::from_hex(*id);
        if (!version) {
            return fail(Code::kInvalid,
                        "a version id is 32 hex digits, or `null`: see `hamster objects -lost`");
        }
        return reconcile::VersionPlace{std::move(*bucket), std::move(*key), *version};
    }
    [[nodiscard]] Result<std::optional<crypto::Key256>> clients_key() const {
        const auto given = text("sse_c_key");
        if (!given) return std::nullopt;
        const std::string raw = base::base64_decode(*given).value_or("");
        auto key = crypto::Key256::from_bytes(base::as_bytes(raw));
        if (!key) return fail(Code::kInvalid, "a key for SSE-C is 32 bytes, raw or in base64");
        return key;
    }

  private:
    explicit LossRequest(json::object fields) : fields_(std::move(fields)) {}
    json::object fields_;
};

Result<std::string> step_text(const Result<reconcile::PutBackStep>& step) {
    if (!step) return std::unexpected(step.error());
    return json::serialize(json::object{{"session", step->session},
                                        {"done", step->is_done},
                                        {"checked", step->is_checked},
                                        {"offset", step->wanted.offset},
                                        {"length", step->wanted.length},
                                        {"parts", step->put.blobs},
                                        {"bytes", step->put.bytes}});
}

void add_events(const proto::Loss& loss, json::array* out) {
    const auto id = base::VersionId::from_bytes(loss.version_id());
    for (const proto::Loss::Event& event : loss.events()) {
        const bool is_back = event.kind() == proto::Loss::Event::PUT_BACK;
        out->push_back(json::object{{"bucket", loss.bucket()},
                                    {"key", loss.key()},
                                    {"version_id", id && !id->is_zero() ? id->hex() : "null"},
                                    {"action", is_back ? "put back" : "loss accepted"},
                                    {"time", base::iso8601(event.at_ms())},
                                    {"parts", event.blobs()},
                                    {"bytes", event.bytes()}});
    }
}

Result<std::string> list_losses(const meta::View& view, const LossRequest& request) {
    std::optional<base::BucketId> id;
    if (const auto name = request.text("bucket")) {
        TRY_ASSIGN(const auto bucket, view.bucket(*name));
        if (bucket) id = base::BucketId::from_bytes(bucket->bucket_id());
        if (!id) return fail(Code::kNotFound, "there is no bucket " + *name);
    }
    const auto after = base::hex_decode(request.text("after").value_or(""));
    if (!after) return fail(Code::kInvalid, R"("after" must be what another answer called "next")");
    TRY_ASSIGN(const auto entries, view.losses(id, *after, kLossesAtOnce));
    json::array losses;
    for (const meta::View::LossEntry& entry : entries) add_events(entry.loss, &losses);
    json::value next;
    if (entries.size() == kLossesAtOnce) {
        next = base::hex_encode(base::as_bytes(entries.back().place));
    }
    return json::serialize(json::object{{"losses", std::move(losses)}, {"next", std::move(next)}});
}

Task<Result<std::string>> take_piece(reconcile::Losses* losses, std::string body) {
    const std::size_t end = std::min(body.find('\n'), body.size());
    CO_TRY_ASSIGN(const auto request, LossRequest::parse(std::string_view(body).substr(0, end)));
    CO_TRY_ASSIGN(const std::uint64_t session, request.number("session"));
    CO_TRY_ASSIGN(const std::uint64_t offset, request.number("offset"));
    body.erase(0, end + 1);
    const auto step = co_await losses->go_on(session, offset, std::move(body));
    co_return step_text(step);
}

}  // namespace

Task<Result<std::string>> perform_on_losses(Backend* backend, std::string path, std::string body) {
    if (backend->state() == State::kStarting) {
        co_return fail(Code::kUnavailable, "the node is starting");
    }
    reconcile::Losses* const losses = &backend->reconciler().losses();
    if (path == kPiecePath) {
        auto taken = co_await take_piece(losses, std::move(body));
        co_return taken;
    }
    CO_TRY_ASSIGN(const auto request, LossRequest::parse(body));
    // The record follows a report, which has brought this replica up to date if there is a leader.
    const meta::View view = backend->metadata().here();
    if (path == "/v1/losses") co_return list_losses(view, request);
    CO_TRY_ASSIGN(reconcile::VersionPlace place, request.version());
    if (path == "/v1/losses/accept") {
        auto accepted = co_await losses->accept(std::move(place));
        CO_TRY(accepted);
        co_return json::serialize(json::object{{"accepted", base::iso8601(*accepted)}});
    }
    CO_TRY_ASSIGN(const std::uint64_t size, request.number("size"));
    CO_TRY_ASSIGN(auto key, request.clients_key());
    CO_TRY_ASSIGN(const bool encrypts_all, backend->key_ring().encrypts_all(view));
    if (encrypts_all) {
        auto prepared = co_await backend->key_ring().prepare(view);
        CO_TRY(prepared);
    }
    const auto step = co_await losses->begin_put_back(std::move(place), size, std::move(key));
    co_return step_text(step);
}

}  // namespace hamster::admin
