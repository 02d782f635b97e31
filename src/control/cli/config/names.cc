#include "cli/config/names.h"

#include <algorithm>
#include <utility>

#include "base/ascii_case.h"
#include "base/typos.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

constexpr std::pair<std::string_view, ValueKind> kWithoutFlag[] = {
    {"HAMSTER_LOG_FORMAT", ValueKind::kText},
    {"HAMSTER_ACCESS_KEY_ID", ValueKind::kSecret},
    {"HAMSTER_SECRET_ACCESS_KEY", ValueKind::kSecret},
    {"HAMSTER_ACCESS_KEY_ID_2", ValueKind::kSecret},
    {"HAMSTER_SECRET_ACCESS_KEY_2", ValueKind::kSecret},
    {"MINIO_ROOT_USER", ValueKind::kSecret},
    {"MINIO_ROOT_PASSWORD", ValueKind::kSecret},
    {"HAMSTER_JOIN_SECRET", ValueKind::kSecret},
    {"VAULT_TOKEN", ValueKind::kSecret},
    {"VAULT_NAMESPACE", ValueKind::kText},
    {"VAULT_CACERT", ValueKind::kPath},
    {"OLD_VAULT_TOKEN", ValueKind::kSecret},
    {"OLD_VAULT_NAMESPACE", ValueKind::kText},
    {"OLD_VAULT_CACERT", ValueKind::kPath},
};

ValueKind what_flag_holds(const Flag& flag) {
    if (flag.value.empty()) return ValueKind::kSwitch;
    if (flag.is_secret || flag.value == "TOKEN") return ValueKind::kSecret;
    return flag.value == "FILE" || flag.value == "DIR" ? ValueKind::kPath : ValueKind::kText;
}

// HAMSTER_FOO_BAR, Foo-Bar and -foo-bar all become foo-bar.
std::string plain_name(std::string_view written) {
    std::string name;
    for (const char c : written) {
        if (c == '-' && name.empty()) continue;
        name += c == '_' ? '-' : base::lower(c);
    }
    return name.starts_with("hamster-") ? name.substr(kOurPrefix.size()) : name;
}

}  // namespace

std::string SettingName::in_file() const { return plain_name(variable); }

std::string variable_of(std::string_view flag) {
    std::string name(kOurPrefix);
    for (const char c : flag) {
        name += c == '-' ? '_' : base::upper(c);
    }
    return name;
}

std::span<const SettingName> setting_names() {
    static const std::vector<SettingName> all = [] {
        std::vector<SettingName> names;
        const auto add = [&names](const std::string& variable, ValueKind holds, const Flag* flag) {
            names.push_back({variable, holds, flag});
            if (holds != ValueKind::kSecret) return;
            names.push_back({variable + std::string(kFileSuffix), ValueKind::kPath, nullptr});
        };
        for (const Flag& flag : serve_flags()) {
            add(variable_of(flag.name), what_flag_holds(flag), &flag);
        }
        for (const auto& [name, holds] : kWithoutFlag) add(std::string(name), holds, nullptr);
        return names;
    }();
    return all;
}

const SettingName* find_setting(std::string_view variable) {
    for (const SettingName& setting : setting_names()) {
        if (variable == setting.variable) return &setting;
    }
    return nullptr;
}

const SettingName* find_written_setting(std::string_view written) {
    const std::string name = plain_name(written);
    for (const SettingName& setting : setting_names()) {
        if (name == setting.in_file()) return &setting;
    }
    return nullptr;
}

const SettingName* nearest_setting(std::string_view written) {
    // What other stores call them.
    constexpr std::pair<std::string_view, std::string_view> kOtherWords[] = {
        {"port", "s3"},
        {"address", "s3"},
        {"data", "data-dir"},
        {"limit", "request-limit"},
        {"master-key", "master-key-file"},
        {"access-key", "access-key-id"},
        {"root-user", "access-key-id"},
        {"secret-key", "secret-access-key"},
        {"root-password", "secret-access-key"}};
    const std::string name = plain_name(written);
    for (const auto& [theirs, ours] : kOtherWords) {
        if (name == theirs) return find_written_setting(ours);
    }
    std::vector<std::string> names;
    names.reserve(setting_names().size());
    for (const SettingName& setting : setting_names()) names.push_back(setting.in_file());
    const std::vector<std::string_view> candidates(names.begin(), names.end());
    const auto guess = closest(name, candidates);
    // A likely typo comes first, then the longest setting with which the name begins or ends, then
    // a more distant guess, and last the first setting that begins with the name.
    constexpr std::size_t kMostEditsOfTypo = 2;
    if (guess && base::edit_distance(name, *guess) <= kMostEditsOfTypo) {
        return find_written_setting(*guess);
    }
    std::string_view part;
    for (const std::string& ours : names) {
        const bool is_part = name.starts_with(ours + "-") || name.ends_with("-" + ours);
        if (is_part && ours.size() > part.size()) part = ours;
    }
    if (!part.empty()) return find_written_setting(part);
    if (guess) return find_written_setting(*guess);
    for (const std::string& ours : names) {
        if (ours.starts_with(name + "-")) return find_written_setting(ours);
    }
    return nullptr;
}

}  // namespace hamster::cli
