#include "s3/front/operations.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <string_view>

#include "access/actions.h"

namespace hamster::s3::operations_test {
namespace {

using Names = std::set<std::string_view>;

Names names_where(const auto& holds) {
    Names names;
    for (const Operation& operation : all_operations()) {
        if (holds(operation)) names.insert(operation.name);
    }
    return names;
}

// The smallest request that has this route.
RequestHead request_for(const Route& wanted) {
    RequestHead head;
    head.method = wanted.method;
    if (!wanted.subresource.empty()) head.query.push_back({std::string(wanted.subresource), ""});
    if (wanted.params == " partNumber ") head.query.push_back({"partNumber", "1"});
    switch (wanted.variant) {
        case Variant::kPlain:
            break;
        case Variant::kCopySource:
            head.headers.push_back({"x-amz-copy-source", "a/b"});
            break;
        case Variant::kListType2:
            head.query.push_back({"list-type", "2"});
            break;
        case Variant::kId:
            head.query.push_back({"id", "a"});
            break;
        case Variant::kEvents:
            head.query.push_back({"events", "s3:ObjectCreated:*"});
            break;
        case Variant::kForm:
            head.headers.push_back({"content-type", "multipart/form-data; boundary=x"});
            break;
    }
    return head;
}

TEST(Operations, HaveDifferentNames) {
    EXPECT_EQ(names_where([](const Operation&) { return true; }).size(), all_operations().size());
}

// This fails when two rows have the same route, or when a variant has no plain row beside it.
TEST(Operations, AreEachReachedByTheirRoute) {
    for (const Operation& operation : all_operations()) {
        const auto found = route(request_for(operation.route), operation.route.level);
        ASSERT_TRUE(found.has_value()) << operation.name;
        EXPECT_EQ((*found)->name, operation.name);
    }
}

TEST(Operations, NeedPermissionsThatPoliciesKnow) {
    const auto is_unknown = [](const Operation& operation) {
        return !access::find_action(operation.permissions.needed(false)) ||
               !access::find_action(operation.permissions.needed(true));
    };
    // It is not in the list that access/actions.cc follows.
    EXPECT_EQ(names_where(is_unknown), Names{"GetBucketDefaultStorageClass"});
}

// Else the operation would act on one version, and be judged by another.
TEST(Operations, ThatTakeAVersionAreJudgedByIt) {
    for (const Operation& operation : all_operations()) {
        const bool takes_version = operation.route.params.contains(" versionId ");
        EXPECT_EQ(operation.has(ConditionKeys::kVersionId), takes_version) << operation.name;
        EXPECT_TRUE(takes_version || operation.permissions.of_version.empty()) << operation.name;
    }
}

TEST(Operations, ThatDescribeAnObjectAreJudgedByItsHeaders) {
    for (const Operation& operation : all_operations()) {
        SCOPED_TRACE(operation.name);
        const bool describes = operation.has(Traits::kDescribesObject);
        EXPECT_EQ(operation.has(ConditionKeys::kObjectHeaders), describes);
        EXPECT_EQ(operation.permissions.more == more_for_new_object, describes);
        EXPECT_TRUE(!describes || operation.has(ConditionKeys::kAclHeaders));
        EXPECT_TRUE(!operation.has(Traits::kCommitsObject) ||
                    operation.has(ConditionKeys::kIfMatch));
    }
}

TEST(Operations, TakeABodyWithPutAndPost) {
    const auto is_exception = [](const Operation& operation) {
        const bool sends = operation.route.method == "PUT" || operation.route.method == "POST";
        return sends != operation.has(Traits::kTakesBody);
    };
    EXPECT_EQ(names_where(is_exception),
              (Names{"CopyObject", "CreateMultipartUpload", "UploadPartCopy"}));
}

// Moving an operation out of this class would tell more callers which keys exist.
TEST(Operations, OfTheClassReadAreThoseThatHideMissingKeys) {
    const auto reads = [](const Operation& operation) { return operation.work == Work::kRead; };
    EXPECT_EQ(names_where(reads), (Names{"GetObject", "GetObjectAcl", "GetObjectAttributes",
                                         "GetObjectTagging", "HeadObject"}));
}

}  // namespace
}  // namespace hamster::s3::operations_test
