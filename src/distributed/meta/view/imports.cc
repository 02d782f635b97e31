#include "meta/view/imports.h"

#include "meta/view/view_rows.h"

namespace hamster::meta {

Result<std::vector<proto::Import>> imports(const View& view, std::size_t limit) {
    const std::string all = table_prefix(Table::kImport);
    return load_all<proto::Import>(view.rows(), all, after_prefix(all), limit);
}

Result<std::optional<proto::Import>> import_job(const View& view, std::uint64_t number) {
    return load<proto::Import>(view.rows(), import_row(number));
}

Result<std::vector<proto::ImportBucket>> import_buckets(const View& view, std::uint64_t number,
                                                        std::string_view after, std::size_t limit) {
    return load_all<proto::ImportBucket>(view.rows(), import_bucket_row(number, after) + '\0',
                                         after_prefix(import_bucket_row(number, "")), limit);
}

Result<std::optional<proto::ImportBucket>> import_bucket(const View& view, std::uint64_t number,
                                                         std::string_view name) {
    return load<proto::ImportBucket>(view.rows(), import_bucket_row(number, name));
}

Result<std::vector<proto::Finding>> findings(const View& view, std::uint64_t number,
                                             std::uint64_t first, std::size_t limit) {
    return load_all<proto::Finding>(view.rows(), finding_row(number, first),
                                    after_prefix(report_of_import(number)), limit);
}

}  // namespace hamster::meta
