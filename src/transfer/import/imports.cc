#include "meta/view/imports.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "base/log.h"
#include "meta/schema/replication.h"
#include "meta/view/links.h"
#include "transfer/import/stages.h"
#include "transfer/import/walks.h"
#include "transfer/jobs.h"
#include "transfer/remotes.h"

namespace hamster::transfer {

using runtime::Task;

namespace {

using ImportStage = Task<void> (*)(ImportRun*, ImportLedger*);

std::optional<proto::Import> running_import_in(const meta::View& view) {
    auto newest = meta::imports(view, 1);
    if (!newest || newest->empty() || newest->front().state() != proto::Import::RUNNING) {
        return std::nullopt;
    }
    return std::move(newest->front());
}

Result<std::unique_ptr<s3client::Client>> import_source_in(const Context& context,
                                                           const meta::View& view) {
    TRY_ASSIGN(const auto remote, meta::remote_named(view, meta::kImportSource));
    if (!remote) return fail(Code::kNotFound, "its address is not known any more");
    return client_for(context, *remote);
}

// The one where the stage stands, or else the one behind it.
Result<std::optional<proto::ImportBucket>> import_bucket_from(const meta::View& view,
                                                              std::uint64_t number,
                                                              const std::string& name,
                                                              bool is_done) {
    if (!name.empty() && !is_done) return meta::import_bucket(view, number, name);
    TRY_ASSIGN(auto rows, meta::import_buckets(view, number, name, 1));
    if (rows.empty()) return std::nullopt;
    return std::move(rows.front());
}

Task<void> pass_buckets_through(ImportRun* run, ImportLedger* ledger, ImportStage stage) {
    for (bool is_done = false;; is_done = true) {
        auto view = co_await run->view();
        if (!view) co_return;
        const auto found =
            import_bucket_from(*view, run->job().number(), ledger->progress().bucket(), is_done);
        view.reset();  // a stage can take days
        if (!found) co_return run->fail("cannot read the report: " + found.error().context);
        const std::optional<proto::ImportBucket>& row = *found;
        if (!row) co_return;
        co_await ledger->enter(*row);
        if (!run->is_over() && !ledger->bucket().is_left_out()) co_await stage(run, ledger);
    }
}

Task<void> pass_import_stages(ImportRun* run, ImportLedger* ledger) {
    using Progress = proto::ImportProgress;
    if (ledger->progress().stage() == Progress::SURVEY) {
        co_await survey_source(run, ledger);
        if (!run->job().is_dry_run()) co_await ledger->begin_stage(Progress::COPY);
    }
    if (ledger->progress().stage() == Progress::COPY) {
        co_await pass_buckets_through(run, ledger, copy_bucket);
        co_await ledger->begin_stage(Progress::COMPARE);
    }
    if (ledger->progress().stage() == Progress::COMPARE) {
        co_await pass_buckets_through(run, ledger, compare_bucket);
    }
    co_await ledger->step(proto::Import::DONE);
}

// Until it ends, or must be read anew.
Task<void> resume_import(const Context* context) {
    std::optional<proto::Import> job;
    Result<std::unique_ptr<s3client::Client>> source;
    {
        const auto view = co_await context->metadata->view();
        if (view) job = running_import_in(*view);
        if (!job) co_return;
        source = import_source_in(*context, *view);
    }
    ImportRun run(context, std::move(*job), source ? std::move(*source) : nullptr);
    if (!source) run.fail("cannot use the source: " + source.error().context);
    ImportLedger ledger(&run);
    runtime::Gate gate;
    runtime::spawn(context->world->executor, gate, "watch an import", run.watch());
    runtime::spawn(context->world->executor, gate, "note an import", ledger.step_regularly());
    co_await pass_import_stages(&run, &ledger);
    run.end();
    co_await gate.close();
    if (run.failure().empty()) co_return;
    LOG_WARN("transfer", "import {} fails: {}", run.job().number(), run.failure());
    co_await ledger.step(proto::Import::FAILED);
}

}  // namespace

Task<std::optional<base::BucketId>> made_bucket_id(ImportRun* run, std::string name) {
    const auto view = co_await run->view();
    if (!view) co_return std::nullopt;
    const auto id = own_bucket_id(*view, name);
    if (id && id->has_value()) co_return *id;
    run->fail(id ? fmt::format("the bucket {} was deleted here: import it again", name)
                 : fmt::format("cannot read the bucket {} here: {}", name, id.error().context));
    co_return std::nullopt;
}

Task<void> run_imports(const Context* context) {
    while (context->leads()) {
        const bool has_work = running_import_in(context->metadata->here()).has_value();
        if (has_work) co_await resume_import(context);
        co_await context->pause(context->options.look_every_ms);
    }
}

}  // namespace hamster::transfer
