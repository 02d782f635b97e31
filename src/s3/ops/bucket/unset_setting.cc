#include "s3/ops/bucket/unset_setting.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "base/assert.h"
#include "s3/ops/access.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

namespace {

struct Default {
    Action action;
    std::string_view root;     // element of the document; empty: there is none
    std::string_view content;  // of it
    ErrorCode missing = ErrorCode::kNoSuchConfiguration;
};

constexpr std::string_view kEmptyList = "<IsTruncated>false</IsTruncated>";

using enum Action;
constexpr std::array kDefaults = {
    Default{kGetBucketAbac, "AbacStatus", "<Status>Disabled</Status>"},
    Default{kGetBucketAccelerateConfiguration, "AccelerateConfiguration", ""},
    Default{kGetBucketAnalyticsConfiguration, "", ""},
    Default{kGetBucketDefaultStorageClass, "DefaultStorageClassConfiguration",
            "<DefaultStorageClass>STANDARD</DefaultStorageClass>"},
    Default{kGetBucketIntelligentTieringConfiguration, "", ""},
    Default{kGetBucketInventoryConfiguration, "", ""},
    Default{kGetBucketLogging, "BucketLoggingStatus", ""},
    Default{kGetBucketMetadataConfiguration, "", "", ErrorCode::kMetadataConfigurationNotFound},
    Default{kGetBucketMetadataTableConfiguration, "", "",
            ErrorCode::kMetadataConfigurationNotFound},
    Default{kGetBucketMetricsConfiguration, "", ""},
    Default{kGetBucketNotificationConfiguration, "NotificationConfiguration", ""},
    Default{kGetBucketReplication, "", "", ErrorCode::kReplicationConfigurationNotFound},
    Default{kGetBucketRequestPayment, "RequestPaymentConfiguration", "<Payer>BucketOwner</Payer>"},
    Default{kGetBucketWebsite, "", "", ErrorCode::kNoSuchWebsiteConfiguration},
    Default{kListBucketAnalyticsConfigurations, "ListBucketAnalyticsConfigurationResult",
            kEmptyList},
    Default{kListBucketIntelligentTieringConfigurations,
            "ListBucketIntelligentTieringConfigurationsOutput", kEmptyList},
    Default{kListBucketInventoryConfigurations, "ListInventoryConfigurationsResult", kEmptyList},
    Default{kListBucketMetricsConfigurations, "ListMetricsConfigurationsResult", kEmptyList},
};

}  // namespace

runtime::Task<S3Result<Reply>> get_unset_setting(Context* context, const VerifiedRequest* request,
                                                 RequestBody*) {
    auto opened = co_await open_bucket(context, request);
    CO_TRY(opened);
    const auto found = std::ranges::find(kDefaults, request->action(), &Default::action);
    HAMSTER_ASSERT(found != kDefaults.end(), to_string(request->action()));
    if (found->root.empty()) {
        co_return std::unexpected(
            S3Error{found->missing, {}, {{"BucketName", request->bucket()}}, {}});
    }
    XmlWriter xml;
    xml.open_root(found->root);
    xml.raw(found->content);
    xml.close();
    co_return xml_reply(std::move(xml).take());
}

}  // namespace hamster::s3::ops
