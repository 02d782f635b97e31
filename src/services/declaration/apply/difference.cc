#include "declaration/apply/difference.h"

#include <algorithm>
#include <cstdint>
#include <ranges>

#include "declaration/file.h"
#include "declaration/yaml_tree.h"
#include "description/text.h"

namespace hamster::declaration {

namespace {

using Lines = std::vector<std::string_view>;

// The limit on the pairs of lines that are compared. Beyond it, everything between the first and
// the last change counts as changed.
constexpr std::size_t kMostCompared = 4U << 20U;

Lines lines_in(std::string_view text) {
    Lines lines;
    for (const auto line : std::views::split(text, '\n')) {
        if (!line.empty()) lines.emplace_back(line);
    }
    return lines;
}

// An item of a list has no more blanks than the name of the list, but lies below it.
std::size_t depth_of(std::string_view line) {
    const std::size_t blanks = std::min(line.find_first_not_of(' '), line.size());
    return blanks + (line.substr(blanks).starts_with("- ") ? 1 : 0);
}

// Returns the lines of the YAML that are indented by `depth` or more, without that indentation.
std::string text_below(const Declaration& one, std::size_t depth) {
    const std::string whole = declaration_text(one);
    std::string text;
    for (const std::string_view line : lines_in(whole)) {
        if (line.size() > depth && depth_of(line) >= depth) text.append(line.substr(depth)) += '\n';
    }
    return text;
}

// Aligns both texts by their longest common subsequence, and returns their lines up to the last
// change, each marked with a blank, - or +.
std::vector<std::pair<char, std::string_view>> aligned(const Lines& old, const Lines& next) {
    std::vector<std::pair<char, std::string_view>> all;
    std::size_t head = 0;
    for (; head < std::min(old.size(), next.size()) && old[head] == next[head]; ++head) {
        all.emplace_back(' ', old[head]);
    }
    std::size_t rows = old.size() - head;
    std::size_t columns = next.size() - head;
    while (rows > 0 && columns > 0 && old[head + rows - 1] == next[head + columns - 1]) {
        --rows;
        --columns;
    }
    std::vector<std::uint32_t> table(rows * columns <= kMostCompared ? rows * columns : 0);
    const auto common = [&](std::size_t i, std::size_t j) {
        return i < rows && j < columns && !table.empty() ? table[i * columns + j] : 0U;
    };
    for (std::size_t at = table.size(); at-- > 0;) {
        const std::size_t i = at / columns;
        const std::size_t j = at % columns;
        table[at] = old[head + i] == next[head + j] ? common(i + 1, j + 1) + 1
                                                    : std::max(common(i + 1, j), common(i, j + 1));
    }
    for (std::size_t i = 0, j = 0; i < rows || j < columns;) {
        if (i < rows && j < columns && old[head + i] == next[head + j]) {
            all.emplace_back(' ', old[head + i++]);
            ++j;
        } else if (i < rows && common(i + 1, j) >= common(i, j + 1)) {
            all.emplace_back('-', old[head + i++]);
        } else {
            all.emplace_back('+', next[head + j++]);
        }
    }
    return all;
}

std::vector<std::string> fields_of_thing(const std::string& kind, std::string_view text) {
    const bool is_key = kind == "key";
    const auto tree = parse_yaml(is_key ? text.substr(text.find('\n') + 1) : text);
    std::vector<std::string> names;
    if (!tree) return names;
    const Yaml* const keys = tree->find("keys");
    const Yaml& map = keys != nullptr && !keys->items.empty() ? keys->items[0] : *tree;
    names.reserve(map.items.size());
    for (const Yaml& member : map.items) names.push_back(member.name);
    return names;
}

}  // namespace

std::map<ResourceName, std::string> texts_of_resources(const Declaration& all) {
    std::map<ResourceName, std::string> texts;
    texts[{"settings", ""}] = text_below({.cluster = all.cluster}, 2);
    for (const auto& one : all.master_keys)
        texts[{"master-key", one.name}] = text_below({.master_keys = {one}}, 4);
    for (const auto& one : all.webhooks)
        texts[{"webhook", one.name}] = text_below({.webhooks = {one}}, 4);
    for (const auto& one : all.remotes)
        texts[{"remote", one.name}] = text_below({.remotes = {one}}, 4);
    for (const auto& one : all.alerts)
        texts[{"alert", one.name}] = text_below({.alerts = {one}}, 4);
    for (const auto& one : all.buckets)
        texts[{"bucket", one.name}] = text_below({.buckets = {one}}, 4);
    for (DeclaredEntity one : all.entities) {
        for (DeclaredKey& key : std::exchange(one.keys, {})) {
            key.secret.reset();
            const DeclaredEntity holder{.entity = one.entity, .keys = {key}};
            texts[{"key", key.access_key_id}] =
                "user: " + one.entity.name() + "\n" + text_below({.entities = {holder}}, 4);
        }
        texts[{description::kind_word(one.entity), one.entity.name()}] =
            text_below({.entities = {one}}, 4);
    }
    return texts;
}

std::vector<std::string> fields_not_named(const std::string& kind, std::string_view stored,
                                          std::string_view declared) {
    // A resource has these fields by default, or cannot do without them.
    static constexpr std::string_view kUsual[] = {
        "access-key",  "approved", "block-public-access", "max-session", "object-ownership",
        "own-buckets", "region",   "root-owns",           "secret-key",  "url"};
    if (kind == "settings") return {};
    std::vector<std::string> named = fields_of_thing(kind, declared);
    // These fields imply others. `protection` is a bucket's undo window, which needs versioning.
    if (std::ranges::contains(named, "lock") || stored.contains("protection: {"))
        named.emplace_back("versioning");
    if (stored.contains("protection: none")) named.emplace_back("protection");
    if (std::ranges::contains(named, "policy")) named.emplace_back("public");
    if (std::ranges::contains(named, "sign-in")) named.emplace_back("audiences");
    std::vector<std::string> others = fields_of_thing(kind, stored);
    std::erase_if(others, [&named](const std::string& field) {
        return std::ranges::contains(named, field) || std::ranges::contains(kUsual, field);
    });
    return others;
}

std::vector<std::string> changed_lines(std::string_view before, std::string_view after) {
    std::vector<std::string> shown;
    Lines above;  // the parents of the present line that are not shown yet
    for (const auto& [mark, line] : aligned(lines_in(before), lines_in(after))) {
        while (!above.empty() && depth_of(above.back()) >= depth_of(line)) above.pop_back();
        if (mark == ' ') {
            above.push_back(line);
            continue;
        }
        for (const std::string_view one : above) shown.push_back("  " + std::string(one));
        above.clear();
        shown.push_back(std::string{mark, ' '}.append(line));
    }
    return shown;
}

}  // namespace hamster::declaration
