#include "s3/ops/bucket/replication_xml.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace hamster::s3::ops::replication_xml_test {
namespace {

std::string document(const std::string& rules, const std::string& role = "") {
    return "<ReplicationConfiguration><Role>" + role + "</Role>" + rules +
           "</ReplicationConfiguration>";
}

std::string rule(const std::string& inside,
                 const std::string& arn = "arn:hamster:replication::far:copy") {
    return "<Rule><Status>Enabled</Status>" + inside + "<Destination><Bucket>" + arn +
           "</Bucket></Destination></Rule>";
}

std::string switched(const std::string& name, const std::string& status) {
    return "<" + name + "><Status>" + status + "</Status></" + name + ">";
}

TEST(ReplicationXml, ComesBackAsItWasWritten) {
    const std::string written =
        "<Rule><ID>a</ID><Priority>2</Priority><Status>Enabled</Status>"
        "<Filter><And><Prefix>p/</Prefix><Tag><Key>k</Key><Value>v</Value></Tag></And></Filter>" +
        switched("DeleteMarkerReplication", "Disabled") + "<SourceSelectionCriteria>" +
        switched("SseKmsEncryptedObjects", "Enabled") +
        switched("ReplicaModifications", "Disabled") + "</SourceSelectionCriteria>" +
        switched("ExistingObjectReplication", "Disabled") +
        "<Destination><Bucket>arn:minio:replication::far:copy</Bucket>"
        "<Metrics><EventThreshold><Minutes>15</Minutes></EventThreshold><Status>Enabled</Status></"
        "Metrics>"
        "<StorageClass>STANDARD</StorageClass></Destination></Rule>";
    const auto rules = parse_replication(document(written));
    ASSERT_TRUE(rules) << rules.error().message;
    EXPECT_EQ(rules->rules(0).remote(), "far");
    EXPECT_EQ(rules->rules(0).bucket(), "copy");
    EXPECT_TRUE(rules->rules(0).skips_existing());
    EXPECT_FALSE(rules->rules(0).copies_markers());
    EXPECT_TRUE(render_replication(*rules).contains(written)) << render_replication(*rules);
}

TEST(ReplicationXml, ARuleWithoutFilterCopiesMarkers) {
    const auto rules = parse_replication(document(rule("<Prefix>a</Prefix>")));
    ASSERT_TRUE(rules);
    EXPECT_TRUE(rules->rules(0).copies_markers());
    EXPECT_FALSE(rules->rules(0).skips_existing());
}

TEST(ReplicationXml, SaysWhatIsWrong) {
    const std::string markers = switched("DeleteMarkerReplication", "Enabled");
    const std::string all = "<Filter/>" + markers;
    const std::pair<std::string, std::string> cases[] = {
        {rule("<Filter/>"), "DeleteMarkerReplication must be specified"},
        {rule(markers), "without Filter"},
        {rule("<Filter><Tag><Key>k</Key><Value/></Tag></Filter>" + markers), "Tag filter"},
        {rule(all) + rule(all), "duplicate priority"},
        {rule(all) + rule(""), "all rules have a Filter"},
        {rule("<Prefix>a</Prefix>") + rule("<Prefix>ab</Prefix>"), "overlapping"},
        {rule("<ID>x</ID>") + rule("<ID>x</ID>"), "unique"},
        {rule(switched("DeleteReplication", "Enabled")), "DeleteReplication is not implemented"},
        {rule("", "copy"), "Invalid bucket ARN"},
        {rule("", "arn:aws:s3:::copy/key"), "Invalid bucket ARN"},
        {rule("", "arn:hamster:replication::(import):copy"), "Invalid bucket ARN"},
    };
    for (const auto& [rules, message] : cases) {
        const auto parsed = parse_replication(document(rules));
        ASSERT_FALSE(parsed) << rules;
        EXPECT_TRUE(parsed.error().message.contains(message)) << parsed.error().message;
    }
}

TEST(ReplicationXml, FindsTheRemote) {
    const auto chosen = [](const std::string& arn, const std::string& role,
                           const std::vector<std::string>& remotes) -> std::string {
        proto::Replication rules = parse_replication(document(rule("", arn), role)).value();
        return choose_remotes(remotes, &rules) ? rules.rules(0).remote() : "refused";
    };
    const std::string of_aws = "arn:aws:s3:::copy";
    EXPECT_EQ(chosen(of_aws, "b", {"a", "b"}), "b");
    EXPECT_EQ(chosen(of_aws, "arn:aws:iam::000000000000:role/b", {"a", "b"}), "b");
    EXPECT_EQ(chosen(of_aws, "other", {"a"}), "a");
    EXPECT_EQ(chosen(of_aws, "other", {"a", "b"}), "refused");
    EXPECT_EQ(chosen("arn:hamster:replication::b:copy", "a", {"a"}), "refused");
}

}  // namespace
}  // namespace hamster::s3::ops::replication_xml_test
