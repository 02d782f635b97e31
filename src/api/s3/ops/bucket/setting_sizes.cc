#include "s3/ops/bucket/setting_sizes.h"

#include <fmt/format.h>

#include <string>

#include "base/units.h"
#include "meta/view/bucket_settings.h"
#include "s3/events/rules.h"
#include "s3/ops/bucket/bucket_cors.h"
#include "s3/ops/bucket/bucket_website.h"
#include "s3/ops/bucket/lifecycle_xml.h"
#include "s3/ops/bucket/replication_xml.h"

namespace hamster::s3::ops {

namespace {

// Empty for the settings whose other limits keep them short.
std::string xml_of_rules(const proto::BucketSetting& setting) {
    if (setting.has_cors()) return render_cors(setting.cors());
    if (setting.has_lifecycle()) return render_lifecycle(setting.lifecycle());
    if (setting.has_replication()) return render_replication(setting.replication());
    if (setting.has_notifications()) return events::render_rules(setting.notifications());
    return setting.has_website() ? render_website(setting.website()) : "";
}

}  // namespace

S3Result<> check_size_of_setting(const proto::BucketSetting& setting) {
    const std::size_t bytes = xml_of_rules(setting).size();
    const std::size_t most = meta::bucket_setting(setting.setting_case()).max_xml_bytes;
    if (bytes <= most) return {};
    return refuse(ErrorCode::kInvalidRequest,
                  fmt::format("these rules take {} in S3's XML, and the limit is {}",
                              base::bytes_text(bytes), base::bytes_text(most)));
}

}  // namespace hamster::s3::ops
