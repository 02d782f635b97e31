// backup-metadata: the node that runs on the data directory writes a copy of its metadata, and it
// is taken out of there.
#include <fmt/format.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <filesystem>
#include <memory>
#include <optional>
#include <ostream>
#include <string>

#include "cli/control_client.h"
#include "cli/json_fields.h"
#include "cli/progress.h"
#include "cli/verbs.h"
#include "meta/recovery/checkpoint_file.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

namespace json = boost::json;
namespace fs = std::filesystem;

namespace {

Error file_error(const fs::path& path, const std::error_code& error) {
    return {Code::kIo, fmt::format("{}: {}", path.string(), error.message())};
}

// Reads the copy, and gives it its name only when it is whole and durable.
runtime::Task<Result<void>> name_copy(runtime::World* world, std::string part, std::string name) {
    auto verified = co_await meta::verify_checkpoint(world, &world->disk, part);
    CO_TRY(verified);
    {
        auto opened = co_await world->disk.open(part, runtime::Disk::Mode::kReadWrite);
        CO_TRY_ASSIGN(const std::unique_ptr<runtime::File> file, opened);
        auto synced = co_await file->sync();
        CO_TRY(synced);
    }
    auto renamed = co_await world->disk.rename(part, name);
    CO_TRY(renamed);
    auto known = co_await world->disk.sync_dir("");
    co_return known;
}

runtime::Task<int> name_copy_main(runtime::World* world, std::string part, std::string name,
                                  std::optional<Result<void>>* out) {
    auto named = co_await name_copy(world, std::move(part), std::move(name));
    out->emplace(std::move(named));
    co_return 0;
}

Result<void> take_out(const fs::path& from, const fs::path& to) {
    const fs::path part = to.string() + ".part";
    std::error_code error;
    fs::copy_file(from, part, fs::copy_options::overwrite_existing, error);
    if (error) return std::unexpected(file_error(part, error));
    runtime::real::Options options;
    options.io_loops = 1;
    options.data_dir = to.parent_path().string();
    TRY_ASSIGN(const auto loops, runtime::real::Loops::create(options));
    std::optional<Result<void>> named;
    (void)loops->run(
        name_copy_main(&loops->control(), part.filename().string(), to.filename().string(), &named),
        [](int) { ::_exit(kExitFailed); });
    if (!named) return fail(Code::kUnavailable, "interrupted");
    if (!*named) fs::remove(part, error);
    return *named;
}

}  // namespace

int run_backup_metadata(const Args& args, Terminal& terminal) {
    const std::string data_dir = args.at("data-dir");
    std::error_code error;
    const fs::path file = fs::absolute(args.operands()[0], error);
    if (error) return report_error(terminal, file_error(args.operands()[0], error));
    if (fs::exists(file, error)) {
        return report_error(terminal, {Code::kAlreadyExists, file.string() + " exists already"});
    }
    const auto begun = ask_node(data_dir, "POST", "/v1/metadata/backup", {});
    if (!begun) return report_failure(terminal, begun.error());
    const auto look = [&](const Args&, ProgressLine&) {
        return ask_node(data_dir, "POST", "/v1/metadata/backup/look", {});
    };
    auto written = watch(args, terminal, look);
    if (!written) return report_failure(terminal, written.error());
    if (is_known(*written, "error")) {
        return report_error(terminal, {Code::kIo, text_of(*written, "error")});
    }
    const fs::path made = fs::path(data_dir) / text_of(*written, "file");
    const auto taken = take_out(made, file);
    fs::remove(made, error);
    if (!taken) return report_error(terminal, taken.error());
    const auto noted = ask_node(data_dir, "POST", "/v1/metadata/backup/kept",
                                json::object{{"log_entry", number_of(*written, "log_entry")}});
    if (!noted) {
        terminal.err << fmt::format(
            "hamster: the file is good, but `status` may not know of it: {}\n",
            noted.error().context);
    }
    (*written)["file"] = file.string();
    written->erase("done");
    terminal.out << (args.is_on("json") ? json::serialize(*written)
                                        : fmt::format("{} has the metadata as it was at {}.",
                                                      file.string(), text_of(*written, "time")))
                 << "\n";
    return kExitOk;
}

}  // namespace hamster::cli
