// put-back and accept-loss: what the operator does about a lost version.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <ostream>
#include <string>
#include <vector>

#include "base/encoding.h"
#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/question.h"
#include "cli/text/loss_records.h"
#include "cli/verbs.h"
#include "crypto/key.h"
#include "runtime/real/text_file.h"

namespace hamster::cli {

namespace json = boost::json;

namespace {

constexpr std::size_t kLossesShown = 20;  // in the question

json::object named_version(const Args& args) {
    return {{"bucket", args.at("bucket")},
            {"key", args.at("key")},
            {"version_id", args.at("version-id")}};
}

// In base64.
Result<std::string> read_clients_key(const std::string& path) {
    TRY_ASSIGN(std::string text, runtime::real::read_saved_file(path, 1024));
    if (text.size() == crypto::Key256::kSize) return base::base64_encode(base::as_bytes(text));
    text.erase(text.find_last_not_of("\r\n ") + 1);
    if (base::base64_decode(text).value_or("").size() == crypto::Key256::kSize) return text;
    return fail(Code::kInvalid,
                path + " holds no key for SSE-C: that is 32 bytes, raw or in base64");
}

// Sends the pieces that the node asks for. Answers its last step.
Result<json::object> send_file(const Args& args, ProgressLine& line) {
    const std::string& path = args.operands()[0];
    std::error_code error;
    const std::uint64_t size = std::filesystem::file_size(path, error);
    if (error == std::errc::operation_not_supported) {
        return fail(Code::kInvalid, path + " must be a plain file: it is read twice");
    }
    if (error) return fail(Code::kInvalid, fmt::format("{}: {}", path, error.message()));
    std::ifstream file(path, std::ios::binary);
    if (!file) return fail(Code::kInvalid, fmt::format("{}: {}", path, std::strerror(errno)));
    json::object begin = named_version(args);
    begin["size"] = size;
    if (const auto key_file = args.value("sse-c-key-file")) {
        TRY_ASSIGN(begin["sse_c_key"], read_clients_key(*key_file));
    }
    const std::string data_dir = args.at("data-dir");
    TRY_ASSIGN(json::object step, ask_node(data_dir, "POST", "/v1/losses/put-back", begin));
    while (!bool_of(step, "done")) {
        const std::uint64_t offset = number_of(step, "offset");
        const std::uint64_t length = number_of(step, "length");
        if (offset > 0) {
            line.show(fmt::format("{}: {} %", bool_of(step, "checked") ? "storing" : "checking",
                                  offset * 100 / size));
        }
        std::string body =
            fmt::format("{{\"session\":{},\"offset\":{}}}\n", number_of(step, "session"), offset);
        const std::size_t head = body.size();
        body.resize(head + length);
        file.seekg(static_cast<std::streamoff>(offset));
        if (!file.read(body.data() + head, static_cast<std::streamsize>(length))) {
            return fail(Code::kIo, fmt::format("{} cannot be read at byte {}", path, offset));
        }
        TRY_ASSIGN(const json::value next, call_node(data_dir, "POST", "/v1/losses/piece", body));
        if (!next.is_object()) return fail(Code::kCorrupt, "the node's answer is no JSON object");
        step = next.get_object();
    }
    return step;
}

// Those whose loss nobody has accepted yet.
Result<std::vector<json::object>> open_losses(const std::string& data_dir) {
    std::vector<json::object> versions;
    json::object wanted{{"lost", true}};
    for (;;) {
        TRY_ASSIGN(const json::object page,
                   ask_node(data_dir, "POST", "/v1/objects/unsafe", wanted));
        const json::value* objects = page.if_contains("objects");
        if (objects == nullptr || !objects->is_array()) {
            return fail(Code::kCorrupt, "the node's answer names no objects");
        }
        for (const json::value& value : objects->get_array()) {
            const json::object& object = value.as_object();
            if (text_of(object, "state") != "lost" || is_known(object, "accepted")) continue;
            versions.push_back({{"bucket", object.at("bucket")},
                                {"key", object.at("key")},
                                {"version_id", object.at("version_id")}});
        }
        if (!is_known(page, "next")) return versions;
        wanted["after"] = page.at("next");
    }
}

std::string loss_question(const std::vector<json::object>& versions) {
    std::string text;
    for (std::size_t i = 0; i < std::min(versions.size(), kLossesShown); ++i) {
        text += fmt::format("  {}\n", version_label(versions[i]));
    }
    if (versions.size() > kLossesShown) {
        text += fmt::format("  and {} more: see `hamster objects -lost`\n",
                            versions.size() - kLossesShown);
    }
    return text +
           fmt::format(
               "If you accept a loss, the alarm about it ends, and nothing waits for that "
               "version any more. This is recorded for good.\nThe version, its locks and its "
               "remaining shards stay, and `hamster put-back` still works.\n"
               "Accept the loss of {}? [y/N] ",
               versions.size() == 1 ? "this version"
                                    : fmt::format("these {} versions", versions.size()));
}

// One that is refused is no reason to leave the others.
int accept_losses(const Args& args, std::vector<json::object> versions, Terminal& terminal) {
    json::array accepted;
    json::array refused;
    for (json::object& version : versions) {
        const auto answer = ask_node(args.at("data-dir"), "POST", "/v1/losses/accept", version);
        if (!answer && (!args.is_on("all") || answer.error().code == Code::kUnavailable)) {
            return report_failure(terminal, answer.error());
        }
        if (!answer) {
            terminal.err << fmt::format("hamster: {}: {}\n", version_label(version),
                                        answer.error().context);
            version["message"] = answer.error().context;
            refused.emplace_back(std::move(version));
        } else if (args.is_on("json")) {
            version["accepted"] = text_of(*answer, "accepted");
            accepted.emplace_back(std::move(version));
        } else {
            terminal.out << fmt::format("loss accepted  {}\n", version_label(version));
        }
    }
    const int code = refused.empty() ? kExitOk : kExitFailed;
    if (args.is_on("json")) {
        terminal.out << json::serialize(json::object{{"accepted", std::move(accepted)},
                                                     {"refused", std::move(refused)}})
                     << "\n";
    } else if (versions.empty()) {
        terminal.out << "There is no loss to accept.\n";
    }
    return code;
}

}  // namespace

int run_put_back(const Args& args, Terminal& terminal) {
    ProgressLine line(&terminal);
    const auto sent = send_file(args, line);
    line.end();
    if (!sent) return report_failure(terminal, sent.error());
    json::object version = named_version(args);
    if (args.is_on("json")) {
        version["parts"] = number_of(*sent, "parts");
        version["bytes"] = number_of(*sent, "bytes");
        terminal.out << json::serialize(version) << "\n";
    } else {
        terminal.out << fmt::format("put back  {}  ({} were lost)\n", version_label(version),
                                    bytes_text(number_of(*sent, "bytes")));
    }
    return kExitOk;
}

int run_accept_loss(const Args& args, Terminal& terminal) {
    int named = 0;
    for (const char* flag : {"bucket", "key", "version-id"}) named += args.was_given(flag) ? 1 : 0;
    if (named != (args.is_on("all") ? 0 : 3)) {
        terminal.err
            << "hamster: name one version with -bucket, -key and -version-id, or say -all\n";
        return kExitUsage;
    }
    auto versions = args.is_on("all") ? open_losses(args.at("data-dir"))
                                      : std::vector<json::object>(1, named_version(args));
    if (!versions) return report_failure(terminal, versions.error());
    const bool must_ask = !versions->empty() && !args.is_on("force");
    if (must_ask && !agrees(loss_question(*versions), "-force", terminal)) return kExitFailed;
    return accept_losses(args, std::move(*versions), terminal);
}

}  // namespace hamster::cli
