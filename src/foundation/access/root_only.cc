#include "access/root_only.h"

#include <fmt/format.h>

namespace hamster::access {

namespace {

constexpr std::string_view kIsNotRoot = R"({"StringNotEquals":{"aws:PrincipalType":"Account"}})";
constexpr std::string_view kIsTemporary = R"({"Null":{"aws:TokenIssueTime":"false"}})";

std::string denial_of_everything(std::string_view bucket, std::string_view condition) {
    return fmt::format(R"({{"Effect":"Deny","Principal":"*","Action":"s3:*",)"
                       R"("Resource":["arn:aws:s3:::{0}","arn:aws:s3:::{0}/*"],"Condition":{1}}})",
                       bucket, condition);
}

}  // namespace

std::string root_only_policy(std::string_view bucket) {
    return fmt::format(R"({{"Version":"2012-10-17","Statement":[{},{}]}})",
                       denial_of_everything(bucket, kIsNotRoot),
                       denial_of_everything(bucket, kIsTemporary));
}

}  // namespace hamster::access
