#include "iam/parameters.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "base/ascii_case.h"

namespace hamster::iam {

namespace {

// These are lists of names, each between two spaces. # stands for the number of an element.
constexpr std::string_view kNotOffered =
    " PermissionsBoundary SerialNumber TokenCode SourceIdentity ProviderId TransitiveTagKeys"
    " ProvidedContexts MaxSigninSessionDuration ";
// MinIO's clients send the last three. They limit nothing.
constexpr std::string_view kTakenByAll =
    " Action Version TokenRevokeType WebIdentityAccessToken WebIdentityRefreshToken ";
constexpr std::string_view kTakenByIam =
    " UserName GroupName RoleName PolicyName NewUserName NewGroupName Path NewPath Description"
    " PolicyArn PolicyDocument AssumeRolePolicyDocument VersionId SetAsDefault MaxSessionDuration"
    " AccessKeyId Status OpenIDConnectProviderArn Url ClientID ClientIDList.member.#"
    " ThumbprintList.member.# Tags.member.#.Key Tags.member.#.Value TagKeys.member.# ";
constexpr std::pair<std::string_view, std::string_view> kTakenForKeys[] = {
    {"CreateAccessKey", " UserName "},
    {"GetSessionToken", " DurationSeconds "},
    {"GetFederationToken",
     " Name DurationSeconds Policy PolicyArns.member.#.arn Tags.member.#.Key Tags.member.#.Value "},
    {"AssumeRole",
     " RoleArn RoleSessionName DurationSeconds Policy PolicyArns.member.#.arn ExternalId"
     " Tags.member.#.Key Tags.member.#.Value "},
    {"AssumeRoleWithWebIdentity",
     " RoleArn RoleSessionName DurationSeconds Policy PolicyArns.member.#.arn ExternalId"
     " WebIdentityToken "},
};

bool lists_parameter(std::string_view list, std::string_view name) {
    if (name.find_first_of(" #") != std::string_view::npos) return false;
    std::string form = " ";
    for (const char c : name) {
        const bool is_digit = c >= '0' && c <= '9';
        if (!is_digit || form.back() != '#') form += is_digit ? '#' : c;
    }
    return list.contains(form + " ");
}

// XML 1.0 section 2.2. Anything else would make every list unreadable that shows it.
bool fits_into_xml(std::string_view text) {
    const auto is_control = [](unsigned char c) {
        return c < ' ' && c != '\t' && c != '\n' && c != '\r';
    };
    return std::ranges::none_of(text, is_control) && !text.contains("\xEF\xBF\xBE") &&
           !text.contains("\xEF\xBF\xBF");
}

Outcome<> check_parameter(const Operation& operation, const s3::QueryParam& parameter) {
    constexpr std::size_t kMaxShownBytes = 128;
    if (!fits_into_xml(parameter.name) || !fits_into_xml(parameter.value)) {
        return refuse(kValidationError, "A parameter has a control character.");
    }
    if (parameter.value.empty()) return {};  // so clients write an empty list
    const std::string stem = parameter.name.substr(0, parameter.name.find('.'));
    if (lists_parameter(kNotOffered, stem)) {
        return refuse(kNotImplemented, stem + " is not implemented.");
    }
    if (takes_parameter(operation, parameter.name)) return {};
    return refuse(kValidationError, std::string(operation.name) + " has no parameter " +
                                        parameter.name.substr(0, kMaxShownBytes) + ".");
}

}  // namespace

bool takes_parameter(const Operation& operation, std::string_view name) {
    if (lists_parameter(kTakenByAll, name) || base::lower_case(name).starts_with("x-amz-")) {
        return true;
    }
    for (const auto& [maker, list] : kTakenForKeys) {
        if (maker == operation.name) return lists_parameter(list, name);
    }
    return operation.only_reads() || lists_parameter(kTakenByIam, name);
}

Outcome<> check_parameters(const Operation& operation, std::span<const s3::QueryParam> parameters) {
    std::map<std::string_view, std::string_view> first_values;
    for (const s3::QueryParam& one : parameters) {
        TRY(check_parameter(operation, one));
        if (first_values.emplace(one.name, one.value).first->second != one.value) {
            return invalid(one.name, "have only one value");
        }
    }
    return {};
}

}  // namespace hamster::iam
