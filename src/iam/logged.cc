#include "iam/logged.h"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <span>
#include <string>

#include "s3/front/change_log.h"

namespace hamster::iam {

namespace {

// Names first: a line that is too long is cut at its end.
constexpr std::string_view kLoggedParams[] = {"UserName",     "GroupName",
                                              "RoleName",     "PolicyName",
                                              "PolicyArn",    "OpenIDConnectProviderArn",
                                              "Url",          "AccessKeyId",
                                              "Status",       "NewUserName",
                                              "NewGroupName", "Path",
                                              "NewPath",      "VersionId",
                                              "SetAsDefault", "MaxSessionDuration",
                                              "ClientID",     "Description"};
constexpr std::string_view kLoggedLists[] = {"ClientIDList.member.", "ThumbprintList.member.",
                                             "Tags.member.", "TagKeys.member."};

std::string arguments_of(const s3::RequestHead& head) {
    boost::json::object arguments;
    for (const std::string_view name : kLoggedParams) {
        if (const auto value = head.param(name)) arguments[name] = *value;
    }
    for (const std::string_view list : kLoggedLists) {
        for (const s3::QueryParam& param : head.query) {
            if (param.name.starts_with(list)) arguments.emplace(param.name, param.value);
        }
    }
    return boost::json::serialize(arguments);
}

// Reads the same parameter as the operation does, so that another one cannot mislead the log.
std::string target_of_query(const s3::VerifiedQuery& query, const Operation& operation) {
    const auto param = [&query](std::string_view name) {
        constexpr std::size_t kLongestArn = 2048;  // AWS
        return std::string(query.head().param(name).value_or("").substr(0, kLongestArn));
    };
    if (operation.name.starts_with("AssumeRole")) return param("RoleArn");
    if (operation.name == "GetFederationToken") return "federated-user/" + param("Name");
    if (operation.is_of_sts() || operation.about == About::kAll) return {};
    const std::string word = word_of(operation.kind);
    const bool is_new = operation.about == About::kNew;
    if (operation.kind == Entity::PROVIDER) return param(is_new ? "Url" : word + "Arn");
    if (operation.kind == Entity::POLICY && !is_new) return param("PolicyArn");
    const bool is_self = operation.about == About::kCaller && !query.head().has_param("UserName");
    return s3::lower_case(word) + "/" + (is_self ? query.identity().name : param(word + "Name"));
}

}  // namespace

s3::QueryName name_of_query(const s3::VerifiedQuery& query, const Operation* operation) {
    if (operation == nullptr) return {.operation = "iam:Unknown"};
    return {.operation = (operation->is_of_sts() ? "sts:" : "iam:") + std::string(operation->name),
            .target = target_of_query(query, *operation)};
}

std::optional<base::LogRecord> change_record(const s3::VerifiedQuery& query,
                                             const Operation& operation,
                                             std::string_view error_code, s3::Context* context) {
    if (operation.is_of_sts() || operation.only_reads()) return std::nullopt;
    const s3::RequestHead& head = query.head();
    const s3::QueryName name = name_of_query(query, &operation);
    auto record = s3::change_record(name.operation, error_code,
                                    {head, query.identity(), query.request_id(), "iam"}, context);
    if (!record) return record;
    record->text("target", name.target).object("arguments", arguments_of(head));
    // One that was refused may be the wrong file, with a secret in it.
    if (error_code.empty()) {
        const bool is_new_role = operation.name == "CreateRole";
        const auto document =
            head.param(is_new_role ? "AssumeRolePolicyDocument" : "PolicyDocument");
        record->text("document", document.value_or(""));
    }
    return record;
}

}  // namespace hamster::iam
