#include "cli/disks/paths.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ranges>
#include <utility>

#include "base/encoding.h"
#include "base/text.h"
#include "bench/options.h"
#include "meta/schema/disks.h"

namespace hamster::cli {

namespace {

std::unexpected<Error> too_many_disks() {
    return fail(Code::kInvalid, fmt::format("a node has {} disks at most", meta::kMaxDisks));
}

// Expands a range such as "1...4" or "a...d".
Result<std::vector<std::string>> members_of_range(std::string_view range) {
    const std::size_t dots = range.find("...");
    const std::string_view first = range.substr(0, dots);
    const std::string_view last = dots == std::string_view::npos ? "" : range.substr(dots + 3);
    const auto is_letter = [](std::string_view end) {
        return end.size() == 1 && end >= "a" && end <= "z";
    };
    std::vector<std::string> members;
    if (is_letter(first) && is_letter(last)) {
        for (char c = first[0]; c <= last[0]; ++c) members.emplace_back(1, c);
    }
    const auto number_in = [](std::string_view end) {
        while (end.size() > 1 && end.starts_with('0')) end.remove_prefix(1);
        return base::parse_u64(end);
    };
    const auto from = number_in(first);
    const auto to = number_in(last);
    if (from && to && *from <= *to) {
        if (*to - *from >= meta::kMaxDisks) return too_many_disks();
        for (std::uint64_t i = 0; i <= *to - *from; ++i) {
            members.push_back(fmt::format("{:0{}}", *from + i, first.size()));
        }
    }
    if (!members.empty()) return members;
    return fail(
        Code::kInvalid,
        fmt::format("{{{}}} is no range. One has three dots, as {{1...4}} or {{a...d}}", range));
}

Result<void> add_paths(const std::string& list, bool is_typed, std::vector<std::string>* paths) {
    bool has_first = false;
    for (const auto part : std::views::split(list, ',')) {
        const std::string pattern(base::trim_whitespace(std::string_view(part)));
        if (pattern.empty()) return fail(Code::kInvalid, "a path between its commas is empty");
        if (!is_typed && !pattern.starts_with('/')) {
            return fail(Code::kInvalid, fmt::format("{} must begin with /", pattern));
        }
        if (pattern.contains(" /")) return fail(Code::kInvalid, "put commas between the paths");
        std::error_code ignored;
        if (pattern.contains('*') && !std::filesystem::exists(pattern, ignored)) {
            return fail(
                Code::kInvalid,
                fmt::format("{}: * is no wildcard here, because it would miss a disk that is "
                            "not there. Write a range, as /mnt/disk{{1...4}}",
                            pattern));
        }
        TRY_ASSIGN(const auto named, expand_ranges(pattern));
        for (const std::string& path : named) {
            // As in -data-dir /mnt/disk1 -disks /mnt/disk{1...4}.
            if (whole_path(path) == paths->front() && !std::exchange(has_first, true)) continue;
            paths->push_back(whole_path(path));
        }
        if (paths->size() > meta::kMaxDisks) return too_many_disks();
    }
    return {};
}

Result<void> check_apart(const std::vector<std::string>& paths) {
    for (const std::string& one : paths) {
        if (std::ranges::count(paths, one) > 1)
            return fail(Code::kInvalid, one + " is named twice");
        for (const std::string& other : paths) {
            if (!other.starts_with(one + "/")) continue;
            return fail(Code::kInvalid,
                        fmt::format("{} lies in {}, and would be lost with it: mount it elsewhere",
                                    other, one));
        }
    }
    return {};
}

}  // namespace

Result<std::vector<std::string>> expand_ranges(const std::string& pattern) {
    std::vector<std::string> paths{""};
    for (std::string_view rest = pattern; !rest.empty();) {
        const std::size_t close = rest.find('}');
        const bool has_braces = rest.starts_with('{') && close != std::string_view::npos;
        const bool is_range = has_braces && rest.substr(0, close).contains("..");
        std::vector<std::string> pieces{std::string(rest.substr(0, 1))};
        if (is_range) {
            TRY_ASSIGN(pieces, members_of_range(rest.substr(1, close - 1)));
        } else if (rest.starts_with("...")) {
            return fail(Code::kInvalid, pattern + ": a range stands in braces, as {1...4}");
        }
        rest.remove_prefix(is_range ? close + 1 : 1);
        if (paths.size() * pieces.size() > meta::kMaxDisks) return too_many_disks();
        for (const std::string& start : std::exchange(paths, {})) {
            for (const std::string& piece : pieces) paths.push_back(start + piece);
        }
    }
    return paths;
}

// A ".." stays: behind a symbolic link it leads elsewhere than its text says.
std::string whole_path(const std::string& path) {
    std::error_code error;
    std::filesystem::path whole;
    for (const std::filesystem::path& part : std::filesystem::absolute(path, error)) {
        if (!part.empty() && part != ".") whole /= part;
    }
    return error ? path : whole.string();
}

Result<node::DiskOptions> disk_options(const Args& args) {
    node::DiskOptions options;
    options.paths = {whole_path(args.at("data-dir"))};
    const auto given = [&args](std::string_view flag) {
        return args.was_given(flag) ? args.at(flag) : "";
    };
    if (const std::string list = given("disks"); !list.empty()) {
        auto added = add_paths(list, args.source_of("disks").empty(), &options.paths);
        if (added) added = check_apart(options.paths);
        if (!added) return fail(added.error(), "-disks");
    }
    if (!given("fast-dir").empty()) {
        std::vector<std::string> all = options.paths;
        options.fast_dir = all.emplace_back(whole_path(given("fast-dir")));
        if (const auto apart = check_apart(all); !apart) return fail(apart.error(), "-fast-dir");
    }
    options.allows_same_device = args.was_given("same-device");
    options.is_for_development = args.was_given("development");
    if (given("rebuild-after") == "never") {
        options.rebuild_after = runtime::Micros::max();
    } else if (args.was_given("rebuild-after")) {
        const auto time = bench::parse_duration(given("rebuild-after"));
        if (!time) return fail(time.error(), "-rebuild-after is a time, or never");
        options.rebuild_after = *time;
    }
    return options;
}

std::string flags_of_disks(const Args& args) {
    std::string flags = "-data-dir " + args.at("data-dir");
    for (const std::string_view flag : {"disks", "fast-dir"}) {
        if (args.was_given(flag)) flags += fmt::format(" -{} {}", flag, args.at(flag));
    }
    return flags;
}

}  // namespace hamster::cli
