#include "admin/ops/backup.h"

#include <boost/json/serialize.hpp>
#include <utility>

#include "base/dates.h"

namespace hamster::admin {

using runtime::Task;
namespace json = boost::json;

namespace {

// A failed backup is an answer too: whoever looks does not look again.
std::string backup_progress(const Result<BackupReport>& report) {
    if (!report) {
        return json::serialize(json::object{{"done", true}, {"error", report.error().context}});
    }
    return json::serialize(json::object{{"done", !report->file.empty()},
                                        {"file", report->file},
                                        {"log_entry", report->index},
                                        {"time", base::iso8601(report->stamp_ms)}});
}

Task<Result<std::string>> note_backup(Backend* backend, json::object body) {
    const json::value* entry = body.if_contains("log_entry");
    if (entry == nullptr || !entry->is_int64()) {
        co_return fail(Code::kInvalid, R"(send a JSON object with "log_entry")");
    }
    const auto written = backend->look_at_backup();
    if (!written || written->file.empty() ||
        std::cmp_not_equal(written->index, entry->get_int64())) {
        co_return fail(Code::kConflict, "it is not the last backup that this node wrote");
    }
    proto::Command command;
    proto::Backup& backup = *command.mutable_note_backup()->mutable_backup();
    backup.set_index(written->index);
    backup.set_state_ms(written->stamp_ms);
    if (const proto::Node* self = backend->cluster().self()) backup.set_node(self->name());
    auto answer = co_await backend->metadata().propose(std::move(command));
    if (!answer && answer.error().code != Code::kUnsupported) {
        co_return std::unexpected(answer.error());
    }
    if (answer && answer->status() != proto::Answer::OK) {
        co_return fail(Code::kConflict, answer->detail());
    }
    co_return json::serialize(json::object{{"noted", answer.has_value()}});
}

json::value time_of_change(const proto::BackupState::Change& change) {
    return change.since_ms() == 0 ? json::value() : json::value(base::iso8601(change.since_ms()));
}

}  // namespace

Task<Result<std::string>> perform_on_backup(Backend* backend, std::string path, json::object body) {
    if (backend->state() == State::kStarting) {
        co_return fail(Code::kUnavailable, "the node is starting");
    }
    if (path.ends_with("/look")) co_return backup_progress(backend->look_at_backup());
    if (path.ends_with("/kept")) {
        auto noted = co_await note_backup(backend, std::move(body));
        co_return noted;
    }
    CO_TRY(backend->begin_backup());
    co_return std::string("{}");
}

json::value backup_status(const proto::BackupState& state) {
    if (!state.has_newest()) return nullptr;
    return json::object{{"time", base::iso8601(state.newest().state_ms())},
                        {"node", state.newest().node()},
                        {"log_entry", state.newest().index()},
                        {"fits", state.rewritten().since_ms() == 0},
                        {"objects_rewritten", time_of_change(state.rewritten())},
                        {"master_key_changed", time_of_change(state.master_key())},
                        {"secret_changed", time_of_change(state.secret())}};
}

}  // namespace hamster::admin
