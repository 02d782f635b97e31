#include "declaration/file.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>

#include "declaration/file_parts.h"
#include "declaration/public_folders.h"

namespace hamster::declaration::file_test {
namespace {

using proto::BucketSetting;

DeclarationFile read(std::string_view text) {
    return read_declaration(text, [](const std::string& reference) -> Result<std::string> {
        if (reference == "file:saved") return "\xEF\xBB\xBFhunter2 \r\n";
        if (reference == "env:EMPTY") return "";
        return fail(Code::kNotFound, reference + " is not there");
    });
}

// What was understood, or the faults.
std::string said(std::string_view text) {
    const DeclarationFile file = read(text);
    std::string faults;
    for (const auto& fault : file.faults) faults += fmt::format("{}: {}\n", fault.line, fault.text);
    return faults.empty() ? declaration_text(file.declaration) : faults;
}

DeclaredBucket bucket_with(const std::string& fields) {
    const DeclarationFile file = read("buckets: {abc: {" + fields + "}}");
    EXPECT_TRUE(file.faults.empty()) << said(file.text);
    return file.declaration.buckets.at(0);
}

TEST(DeclarationFile, IsReadAsEditorsSaveIt) {
    const std::string plain = "buckets:\n  abc:\n    versioning: true\n";
    std::string utf16 = "\xFF\xFE";
    for (const char c : plain) utf16 += {c, '\0'};
    for (const std::string& text : std::vector<std::string>{
             utf16, "\xEF\xBB\xBF" + plain, "---\n" + plain + "---\n# end\n",
             "buckets:\r\n  abc:\r\n    versioning:\tYes\t# why\r\nusers:",
             "{\n\t\"buckets\": {\"abc\":{\"versioning\":true}}\n}",
             "x-a: &a {versioning: on}\nbuckets: {abc: {<<: [*a, {versioning: off}]}}",
             "x-a: &a {versioning: off}\nbuckets: {abc: {versioning: Enabled, <<: *a}}"}) {
        EXPECT_EQ(said(text), plain) << text;
    }
}

TEST(DeclarationFile, SseCIsBlockedWithOrWithoutADefault) {
    const auto of = [](const std::string& fields) {
        return said("buckets: {abc: {encryption: {block-sse-c: true" + fields + "}}}");
    };
    EXPECT_TRUE(of("").contains("block-sse-c: true"));
    EXPECT_FALSE(of("").contains("by-default"));
    EXPECT_TRUE(of(", by-default: false").contains("by-default: false"));
    EXPECT_TRUE(of(", by-default: false, kms: true").contains("remove `by-default`"));
}

TEST(DeclarationFile, NamesStayAsTheyAreWritten) {
    EXPECT_EQ(
        said("buckets: [007, 1e3, off]\nusers: {no: {groups: no}, null: {tags: {1.10: 0x1F}}}"),
        "buckets:\n  '007': {}\n  '1e3': {}\n  'off': {}\nusers:\n  'no':\n    groups: ['no']\n  "
        "'null':\n    tags: {'1.10': '0x1F'}\n");
}

TEST(DeclarationFile, IsRefusedByLineAndQuotesNoSecret) {
    const std::string bucket = "buckets:\n  abc:\n    ";
    const std::string key = "users:\n  u:\n    keys:\n    - {access-key: abc, ";
    const std::string policy = "policies:\n  p:\n    document:";
    const std::pair<std::string, std::string_view> cases[] = {
        {"# nothing\n", "1: the file is empty"},
        {"hunter2", "1: the file: write a map"},
        {"buckets:\n\tabc:\n", "2: indent with spaces"},
        {"buckets:\n# \xE4\n", "2: here is a control character, or no UTF-8"},
        {"buckets:\n---\nusers:\n", "2: a second document"},
        {"buckets:\nusers:\nbuckets:\n", "3: this name is in line 1"},
        {"groups:\n  ab:\n  AB:\n", "3: this name is in line 2"},
        {"users: &a [*a]", "1: no anchor"},
        {"users: [root]", "1: root is no user"},
        {std::string(100'000, '['), "1: this is nested too deeply"},
        {"buckets:\n  My_Bucket:", "2: My_Bucket: a bucket name"},
        {bucket + "versoning: on", "3: there is no field `versoning`: did you mean `versioning`?"},
        {bucket + "policy:", "3: policy: it has no value"},
        {bucket + "public: img", "3: public: write a folder"},
        {bucket + "public: ['']", "3: public: write a folder"},
        {bucket + "lock: {mode: compliance}", "3: lock: it needs either"},
        {bucket + "lifecycle: {expire-days: 010}", "3: expire-days: write a whole number"},
        {bucket + "lifecycle: {expire-days: 4294967297}", "3: expire-days: it is at most"},
        {bucket + "lifecycle: {expire-date: 0001-01-01}", "3: expire-date: it is at least"},
        {bucket + "lifecycle: {prefix: , expire-days: 1}", "3: prefix: it has no value"},
        {bucket + "lifecycle:\n    - expire-days: 1\n    - prefix: a",
         "5: lifecycle: At least one"},
        {bucket + "lifecycle: {prefix: a, larger-than: 0, smaller-than: 0, expire-days: 1}",
         "3: lifecycle: no object"},
        {bucket + "cors: {origins: '*', methods: GOT}", "3: cors: Found unsupported"},
        {bucket + "notifications: {webhook: w, events: put}", "3: notifications: The event"},
        {bucket + "replication: {bucket: abc}", "3: replication: it needs `remote`"},
        {key + "secret-key:hunter2}", "4: write a colon and a space"},
        {key + "secret-key: a,hunter2}", "4: there is no such field"},
        {key + "secret-key: !hunter2 }", "4: tags mean nothing"},
        {key + "secret-key: *hunter2}", "4: no anchor"},
        {key + "secret-key: {hunter2}}", "4: secret-key: write a text"},
        {key + "secret-key: '${hunter2}'}", "4: secret-key: variables in a text"},
        {key + "secret-key: {env: EMPTY}}", "4: secret-key: env:EMPTY is empty"},
        {key + "secret-key: {env: X}}", "4: secret-key: env:X is not there"},
        {key + "}\n    - access-key: abc", "5: this access key is in line 4"},
        {policy + " {file: saved}", "3: document: file:saved has no JSON"},
        {policy + "\n      Statement:\n      - Action: '*'\n        Effect: Alow", "6: document:"},
        {policy + " |\n      {\"Statement\":\n\n      {\"Effect\": \"Alow\"}}", "6: document:"},
    };
    for (const auto& [text, fault] : cases) {
        const std::string answer = said(text);
        EXPECT_TRUE(answer.starts_with(fault) && !answer.contains("hunter2")) << fault << "\n"
                                                                              << answer;
    }
}

TEST(DeclarationFile, HasAllItsFaultsNamedAtOnce) {
    const auto file = read("users: [a b]\nbuckets:\n  abc:\n    lok: on\n    lifecycle: {id: a}\n");
    std::vector<std::uint32_t> lines;
    lines.reserve(file.faults.size());
    for (const auto& fault : file.faults) lines.push_back(fault.line);
    EXPECT_EQ(lines, (std::vector<std::uint32_t>{1, 4, 5}));
}

TEST(DeclarationFile, TakesAPolicyInTheFormOfMinio) {
    const std::string text =
        said("policies: {p: {document: {Statement: {Effect: Allow, Action: 'admin:*'}}}}");
    EXPECT_TRUE(text.starts_with("policies:") && text.contains("Resource")) << text;
    const DeclaredBucket bucket = bucket_with(
        "policy: {ID: a, Statement: {Effect: Deny, Principal: '*', Action: 's3:*', Resource: "
        "'arn:aws:s3:::abc/*'}}");
    EXPECT_TRUE(
        bucket.settings.at(BucketSetting::kPolicy).value.policy().document().contains("Id"));
}

TEST(DeclarationFile, SaysOfProtectionOnlyWhatWasWritten) {
    for (const std::string window :
         {"{days: 30}", "{days: 30, older: expire}", "{days: 1, older: keep}", "none"}) {
        const std::string text = "buckets:\n  abc:\n    protection: " + window + "\n";
        EXPECT_EQ(said(text), text);
    }
    EXPECT_TRUE(said("buckets: {abc: {protection: {older: keep}}}").contains("needs `days`"));
    EXPECT_TRUE(said("buckets: {abc: {protection: {days: 0}}}").contains("at least 1"));
    EXPECT_TRUE(said("settings: {protect-new-buckets: 1y}").contains("write days"));
}

TEST(DeclarationFile, AliasesAreBounded) {
    std::string text = "x-0: &a0 " + std::string(1000, 'a') + "\n";
    for (int i = 0; i < 20; ++i)
        text += fmt::format("x-{1}: &a{1} [*a{0}, *a{0}, *a{0}]\n", i, i + 1);
    EXPECT_TRUE(said(text).contains("too many values"));
}

TEST(DeclarationFile, ASecretIsReadAsSavedAndWrittenAsItsReference) {
    const std::string text = "webhooks:\n  w:\n    token: {file: saved}\n";
    EXPECT_EQ(read(text).declaration.webhooks.at(0).token.value_or(DeclaredSecret()).value,
              "hunter2");
    EXPECT_EQ(said(text), text);
}

TEST(DeclarationFile, HasTheDestinationsOfAlerts) {
    const std::string text = "alerts:\n  pulse:\n    url: {file: saved}\n    heartbeat: true\n";
    EXPECT_EQ(read(text).declaration.alerts.at(0).is_heartbeat, true);
    EXPECT_EQ(said(text), text);
}

// A new stored field needs a row in form_table.cc, or an export would drop it.
TEST(DeclarationFile, HasEveryStoredField) {
    using file_form::Form;
    using file_form::form_in;
    const auto lacking = [](const google::protobuf::Message& of, const std::vector<Form>& forms) {
        std::set<std::string_view> stored;
        for (const Form& form : forms) {
            for (const auto& field : form.fields)
                stored.insert(field.stored.substr(field.stored.starts_with('!') ? 1 : 0));
        }
        std::string names;
        for (int i = 0; i < of.GetDescriptor()->field_count(); ++i) {
            const std::string& name = of.GetDescriptor()->field(i)->name();
            if (!stored.contains(name)) names += name + " ";
        }
        return names;
    };
    const auto rule = [](std::string_view name) { return *form_in("buckets").at(name).item; };
    // file.cc reads and writes these periods itself.
    EXPECT_EQ(lacking(proto::ClusterSettings(), {file_form::form_of_file().at("settings")}),
              "max_retention protects_new_buckets max_protection_days max_protected_retention ");
    EXPECT_EQ(lacking(proto::Entity(), {form_in("users"), form_in("roles"), form_in("providers")}),
              "kind id name created_ms versions default_version last_version issuer rule_stops "
              "imported ");
    EXPECT_EQ(lacking(proto::Lifecycle::Rule(), {rule("lifecycle")}), "form ");
    EXPECT_EQ(lacking(proto::Cors::Rule(), {rule("cors")}), "");
    const Form& website = form_in("buckets").at("website");
    const Form& routing = *website.at("rules").item;
    EXPECT_EQ(lacking(proto::Website(), {website}), "");
    EXPECT_EQ(lacking(proto::Website::Rule(), {routing}), "");
    EXPECT_EQ(lacking(proto::Website::Redirect(), {routing.at("redirect")}), "");
    EXPECT_EQ(lacking(proto::Replication::Rule(), {rule("replication")}),
              "form arn echoed link since_ms pairing ");
    for (int i = 0; i < BucketSetting::descriptor()->field_count(); ++i) {
        DeclaredBucket bucket;
        bucket.settings[static_cast<BucketSetting::SettingCase>(
            BucketSetting::descriptor()->field(i)->number())] = {};
        EXPECT_EQ(file_form::value_of(bucket).items.size(), 1U) << i;
    }
}

TEST(DeclarationFile, TellsIdsApartThatAreNoText) {
    BucketSetting a;
    BucketSetting b;
    a.mutable_replicas()->set_user_id("\xF8");
    b.mutable_replicas()->set_user_id("\xF9");
    EXPECT_TRUE(is_written_alike(a, a));
    EXPECT_FALSE(is_written_alike(a, b));
    EXPECT_FALSE(is_written_alike({}, b));
}

Result<proto::DescribedBucket> folded(const std::string& fields,
                                      const proto::DescribedBucket& now) {
    DeclaredBucket bucket = bucket_with(fields);
    TRY(fold_public_folders(&bucket, now));
    proto::DescribedBucket out;
    for (const auto& [kind, setting] : bucket.settings) *out.add_settings() = setting.value;
    return out;
}

std::string policy_that(std::string_view effect) {
    return fmt::format(
        "policy: {{Statement: {{Effect: {}, Principal: '*', Action: 's3:*', Resource: "
        "'arn:aws:s3:::abc/b/c'}}}}",
        effect);
}

TEST(DeclaredPublicFolders, LeaveTheRestOfThePolicy) {
    const auto before = folded("public: a/, " + policy_that("Deny"), {}).value();
    const auto after = folded("public: b/", before).value();
    const std::string& policy = after.settings(0).policy().document();
    EXPECT_TRUE(policy.contains("Deny") && policy.contains("abc/b/*") && !policy.contains("abc/a/"))
        << policy;
    EXPECT_TRUE(after.settings(1).public_access().blocks_acls());
    EXPECT_EQ(folded("public: b/", after)->SerializeAsString(), after.SerializeAsString());
}

TEST(DeclaredPublicFolders, AreRefusedIfMoreWouldBePublic) {
    const auto before = folded(policy_that("Allow"), {}).value();
    EXPECT_FALSE(folded("public: a/", before));
    EXPECT_FALSE(folded("public: false", before));
    EXPECT_FALSE(folded("public: false, policy: none", before).value().settings(0).has_policy());
}

}  // namespace
}  // namespace hamster::declaration::file_test
