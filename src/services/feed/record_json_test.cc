#include "feed/record_json.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "feed/record_names.h"
#include "feed/testing/full_record.h"

namespace hamster::feed::record_json_test {
namespace {

TEST(RecordNames, EveryValueHasOneNameThatLeadsBack) {
    for (int i = 0; i <= proto::FeedRecord::Kind_MAX; ++i) {
        if (!proto::FeedRecord::Kind_IsValid(i)) continue;
        const auto kind = static_cast<proto::FeedRecord::Kind>(i);
        EXPECT_EQ(kind_named(name_of(kind)), kind) << i;
    }
    for (int i = 0; i <= proto::Cause_MAX; ++i) {
        EXPECT_EQ(cause_named(name_of(static_cast<proto::Cause>(i))), i);
    }
    EXPECT_EQ(kind_named(""), std::nullopt);
}

TEST(RecordJson, HasThisForm) {
    proto::FeedRecord record;
    record.set_sequence(7);
    record.set_time_ms(1'795'358'630'123);
    record.set_kind(proto::FeedRecord::OBJECT_PUT);
    record.set_key("a\"\n");
    record.set_version_id(std::string(16, '\0'));
    record.set_bucket_id(std::string(16, 'a'));
    record.set_etag("e");
    record.set_legal_hold(proto::LEGAL_HOLD_OFF);
    EXPECT_EQ(boost::json::serialize(record_json(record)),
              R"({"sequence":7,"time":"2026-11-22T14:43:50.123Z","kind":"object-put",)"
              R"("cause":"cluster","key":"a\"\n","version_id":"null",)"
              R"("bucket_id":"61616161616161616161616161616161","size":0,"etag":"e",)"
              R"("legal_hold":"OFF"})");
}

TEST(RecordJson, LosesNothing) {
    for (const proto::FeedRecord& record : {proto::FeedRecord(), testing::full_record()}) {
        const auto parsed = boost::json::parse(boost::json::serialize(record_json(record)));
        const auto again = record_from_json(parsed.as_object());
        ASSERT_TRUE(again) << again.error().context;
        EXPECT_EQ(again->SerializeAsString(), record.SerializeAsString());
    }
}

TEST(RecordJson, HasNoOtherSpelling) {
    const auto changes = boost::json::parse(
        R"({"other":1,"size":"1","count":-1,"user":"","is_removed":false,"kind":"OBJECT_PUT",
            "made":"2026-11-22T14:43:50Z","bucket_id":"6161616161616161616161616161616A",
            "version_id":"00000000000000000000000000000000","key":null})");
    for (const auto& change : changes.as_object()) {
        boost::json::object json = record_json(testing::full_record());
        json[change.key()] = change.value();
        EXPECT_FALSE(record_from_json(json)) << change.key();
    }
    EXPECT_FALSE(record_from_json({}));
}

}  // namespace
}  // namespace hamster::feed::record_json_test
