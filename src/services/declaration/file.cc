#include "declaration/file.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "base/text.h"
#include "base/units.h"
#include "declaration/file_parts.h"
#include "meta/schema/retention_limit.h"

namespace hamster::declaration {

namespace file_form {

namespace {

constexpr int kMaxRetentionField = proto::ClusterSettings::kMaxRetentionFieldNumber;
constexpr int kProtectNewField = proto::ClusterSettings::kProtectsNewBucketsFieldNumber;
constexpr int kMaxProtectionField = proto::ClusterSettings::kMaxProtectionDaysFieldNumber;
constexpr int kProtectedRetentionField = proto::ClusterSettings::kMaxProtectedRetentionFieldNumber;

// A `Form` is the schema of one position in the file, and a `Value` is the validated content there
// (form.h). A word is one of the form's keywords, held as its index.
Value word_named(std::string_view name, const Form& form) {
    return word(
        static_cast<std::uint64_t>(std::ranges::find(form.words, name) - form.words.begin()));
}

DeclaredCluster cluster_in(const Value& value) {
    DeclaredCluster out{.line = value.line,
                        .encrypts_all = value.switch_at("encrypt-all"),
                        .root_quota = quota_at(value, "root-quota")};
    // store() copies a value into a protobuf message, and shown() does the reverse.
    out.named = store(value, form_of_file().at("settings"), &out.settings);
    // Protection is a bucket's undo window: the recent days to which it can be restored.
    const auto period = [&](std::string_view name, int field) {
        const Value* const found = value.find(name);
        if (found == nullptr) return std::optional<proto::RetentionLimit>();
        out.named[field] = found->line;
        return meta::parse_retention_limit(found->text);
    };
    if (const auto most = period("max-retention", kMaxRetentionField))
        *out.settings.mutable_max_retention() = *most;
    if (const auto window = period("protect-new-buckets", kProtectNewField))
        out.settings.mutable_protects_new_buckets()->set_days(window->days());
    if (const auto most = period("max-protection", kMaxProtectionField))
        out.settings.set_max_protection_days(most->days());
    if (const auto most = period("max-protected-retention", kProtectedRetentionField))
        *out.settings.mutable_max_protected_retention() = *most;
    return out;
}

Value value_of_cluster(const DeclaredCluster& cluster) {
    const proto::ClusterSettings& settings = cluster.settings;
    Value out = shown(settings, form_of_file().at("settings"), &cluster.named);
    const auto put_period = [&](std::string_view name, int field,
                                const proto::RetentionLimit& period) {
        if (!cluster.named.contains(field)) return;
        out.put_text(name, period.ByteSizeLong() == 0 ? "" : meta::text_of(period));
    };
    const auto of_days = [](std::uint32_t days) {
        proto::RetentionLimit period;
        period.set_days(days);
        return period;
    };
    put_period("max-retention", kMaxRetentionField, settings.max_retention());
    put_period("protect-new-buckets", kProtectNewField,
               of_days(settings.protects_new_buckets().days()));
    put_period("max-protection", kMaxProtectionField, of_days(settings.max_protection_days()));
    put_period("max-protected-retention", kProtectedRetentionField,
               settings.max_protected_retention());
    out.put_switch("encrypt-all", cluster.encrypts_all);
    put_quota(&out, "root-quota", cluster.root_quota);
    return out;
}

DeclaredWebhook webhook_in(const Value& value) {
    DeclaredWebhook out{.line = value.line,
                        .name = value.name,
                        .url = value.secret_at("url"),
                        .token = value.secret_at("token"),
                        .signing_secret = value.secret_at("signing-secret"),
                        .ca = value.text_at("ca")};
    if (const auto dialect = value.number_at("dialect"))
        out.dialect = form_in("webhooks").at("dialect").words[*dialect];
    if (const Value* const buckets = value.find("buckets")) {
        out.buckets.emplace();
        for (const Value& one : buckets->items) out.buckets->push_back(one.text);
    }
    return out;
}

Value value_of_webhook(const DeclaredWebhook& webhook) {
    Value out{.name = webhook.name};
    out.put_secret("url", webhook.url);
    if (webhook.dialect)
        out.put("dialect", word_named(*webhook.dialect, form_in("webhooks").at("dialect")));
    out.put_secret("token", webhook.token);
    out.put_secret("signing-secret", webhook.signing_secret);
    out.put_text("ca", webhook.ca);
    if (webhook.buckets) {
        Value& buckets = out.put("buckets", {});
        for (const std::string& name : *webhook.buckets) buckets.items.push_back({.text = name});
    }
    return out;
}

// A remote is another S3 store to replicate to. `accept` lists the tolerated differences there.
DeclaredRemote remote_in(const Value& value) {
    DeclaredRemote out{.line = value.line,
                       .name = value.name,
                       .url = value.text_at("url"),
                       .access_key_id = value.text_at("access-key"),
                       .secret_access_key = value.secret_at("secret-key"),
                       .session_token = value.secret_at("session-token"),
                       .region = value.text_at("region"),
                       .ca = value.text_at("ca"),
                       .virtual_hosted = value.switch_at("virtual-hosted"),
                       .bytes_per_second = value.number_at("bytes-per-second")};
    if (const Value* const accepted = value.find("accept")) {
        out.accept.emplace();
        for (const Value& one : accepted->items)
            out.accept->emplace_back(form_in("remotes").at("accept").item->words[one.number]);
    }
    return out;
}

Value value_of_remote(const DeclaredRemote& remote) {
    Value out{.name = remote.name};
    out.put_text("url", remote.url);
    out.put_text("access-key", remote.access_key_id);
    out.put_secret("secret-key", remote.secret_access_key);
    out.put_secret("session-token", remote.session_token);
    out.put_text("region", remote.region);
    out.put_text("ca", remote.ca);
    out.put_switch("virtual-hosted", remote.virtual_hosted);
    if (const auto rate = remote.bytes_per_second)
        out.put("bytes-per-second", {.number = *rate, .is_word = *rate == 0});
    if (remote.accept) {
        Value& accepted = out.put("accept", {});
        for (const std::string& name : *remote.accept)
            accepted.items.push_back(word_named(name, *form_in("remotes").at("accept").item));
    }
    return out;
}

DeclaredAlert alert_in(const Value& value) {
    return {.line = value.line,
            .name = value.name,
            .url = value.secret_at("url"),
            .is_heartbeat = value.switch_at("heartbeat"),
            .ca = value.text_at("ca")};
}

Value value_of_alert(const DeclaredAlert& alert) {
    Value out{.name = alert.name};
    out.put_secret("url", alert.url);
    out.put_switch("heartbeat", alert.is_heartbeat);
    out.put_text("ca", alert.ca);
    return out;
}

Declaration declaration_in(const Value& file, Faults* faults) {
    Declaration out{.name = file.text_at("name").value_or("")};
    if (const Value* const settings = file.find("settings")) out.cluster = cluster_in(*settings);
    for (const Value& key : file.items_at("master-keys"))
        out.master_keys.push_back({key.line, key.name, key.switch_at("disabled")});
    out.entities = entities_in(file, faults);
    for (const Value& one : file.items_at("buckets")) out.buckets.push_back(bucket_in(one, faults));
    for (const Value& one : file.items_at("webhooks")) out.webhooks.push_back(webhook_in(one));
    for (const Value& one : file.items_at("remotes")) out.remotes.push_back(remote_in(one));
    for (const Value& one : file.items_at("alerts")) out.alerts.push_back(alert_in(one));
    return out;
}

Value value_of_file(const Declaration& all) {
    Value file;
    file.put("settings", value_of_cluster(all.cluster));
    const auto put_all = [&file](std::string_view section, const auto& things, auto value_of_one) {
        Value& values = file.put(section, {});
        for (const auto& one : things) values.items.push_back(value_of_one(one));
    };
    put_all("master-keys", all.master_keys, [](const DeclaredMasterKey& key) {
        Value out{.name = key.name};
        out.put_switch("disabled", key.disabled);
        return out;
    });
    put_entities(all.entities, &file);
    put_all("buckets", all.buckets, value_of);
    put_all("webhooks", all.webhooks, value_of_webhook);
    put_all("remotes", all.remotes, value_of_remote);
    put_all("alerts", all.alerts, value_of_alert);
    std::erase_if(file.items, [](const Value& section) { return section.items.empty(); });
    if (!all.name.empty()) file.put_text("name", all.name);
    return file;
}

DeclarationFile refused_file(DeclarationFault fault) { return {.faults = {std::move(fault)}}; }

}  // namespace

// The form of a user's quota has all fields.
std::optional<proto::Quota> quota_at(const Value& value, std::string_view member) {
    const Value* const found = value.find(member);
    if (found == nullptr) return std::nullopt;
    proto::Quota quota;
    store(*found, form_in("users").at("quota"), &quota);
    return quota;
}

void put_quota(Value* value, std::string_view member, const std::optional<proto::Quota>& quota) {
    if (quota) value->put(member, shown(*quota, form_in("users").at("quota")));
}

}  // namespace file_form

DeclarationFile read_declaration(std::string_view bytes, const ReferenceReader& references) {
    using file_form::refused_file;
    if (bytes.size() > kMaxDeclarationBytes) {
        return refused_file({1, "the file is larger than " +
                                    base::bytes_text(kMaxDeclarationBytes) + ": split it"});
    }
    auto text = base::normalize_text(bytes);
    if (!text) return refused_file({1, text.error().context});
    const auto tree = parse_yaml(*text);
    if (!tree) return refused_file(tree.error());
    // A failed `hamster export > FILE` leaves such a file, and so does a wrong mount.
    if (tree->kind == Yaml::Kind::kNull)
        return refused_file({1, "the file is empty. If it is to declare nothing, write {}"});
    DeclarationFile out{.text = std::move(*text)};
    const file_form::Value value = file_form::read_value(*tree, references, &out.faults);
    out.declaration = file_form::declaration_in(value, &out.faults);
    std::ranges::sort(out.faults, {}, [](const DeclarationFault& fault) {
        return std::pair(fault.line, std::string_view(fault.text));
    });
    return out;
}

std::string name_of_file(std::string_view path) {
    const bool is_descriptor =
        path.starts_with("/dev/fd/") || (path.starts_with("/proc/") && path.contains("/fd/"));
    if (path == kStandardInput || path == "/dev/stdin" || is_descriptor) return {};
    path.remove_prefix(path.rfind('/') + 1);
    if (const std::size_t dot = path.rfind('.'); dot != 0) path = path.substr(0, dot);
    return base::as_valid_utf8(path.substr(0, kMaxNameBytes));
}

std::string declaration_text(const Declaration& declaration) {
    return yaml_text(
        file_form::written(file_form::value_of_file(declaration), file_form::form_of_file()));
}

}  // namespace hamster::declaration
