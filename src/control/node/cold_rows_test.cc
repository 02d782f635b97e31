// A node whose rows of objects are never in memory, and whose stores stall.
#include "kv/scan_faults.h"
#include "node/testing/node_scene.h"

namespace hamster::node::scene::cold_rows_test {
namespace {

struct ColdScene {
    ColdScene() {
        scene.options.meta.store.scan_faults = &metadata;
        scene.options.shards.scan_faults = &index;
        scene.start();
        EXPECT_EQ(status_of(ask("PUT /box")), 200);
        EXPECT_EQ(status_of(ask("PUT /box/a", "body")), 200);
    }
    std::string ask(const std::string& start, const std::string& body = "") {
        return scene.ask(scene.to_s3({}, "s3", start, body));
    }

    kv::ScanFaults metadata;
    kv::ScanFaults index;
    Scene scene;
};

TEST(ColdRows, AreReadOnThePoolAndWarmOnesAreNot) {
    using enum meta::Table;
    ColdScene cold;
    const std::string upload =
        "/box/u?uploadId=" + element_of(cold.ask("POST /box/u?uploads"), "UploadId");
    const std::vector<std::pair<std::string, meta::Table>> requests{
        {"GET /box/a", kBucketByName},
        {"GET /box/a", kVersion},
        {"GET /box/a", kBlob},
        {"HEAD /box/a", kVersion},
        {"GET /box/a?tagging", kVersion},
        {"GET /box", kCurrent},
        {"GET /box?list-type=2", kCurrent},
        {"GET /box?list-type=2&metadata=true", kVersion},
        {"GET /box?versions", kVersion},
        {"GET /box?uploads", kUpload},
        {"PUT " + upload + "&partNumber=1", kPart},
        {"GET " + upload, kUpload},
        {"GET " + upload, kPart},
        {"PUT /box/b", kVersion},
        {"DELETE /box/b", kVersion}};
    for (const auto& [start, table] : requests) {
        for (const bool is_cold : {true, false}) {
            cold.metadata.is_cold = [is_cold,
                                     first = static_cast<char>(table)](std::string_view row) {
                return is_cold && row.starts_with(first);
            };
            // Jobs read on the pool too, but not during each of several requests.
            std::uint64_t on_pool = UINT64_MAX;
            for (int i = 0; i < 3; ++i) {
                cold.scene.reads = {};
                EXPECT_EQ(status_of(cold.ask(start)) / 100, 2) << start;
                on_pool = std::min(on_pool, cold.scene.reads.on_pool);
            }
            EXPECT_EQ(on_pool > 0, is_cold) << start << ' ' << static_cast<char>(table);
        }
    }
}

TEST(ColdRows, ChangeNoAnswer) {
    ColdScene cold;
    cold.metadata.is_cold = cold.index.is_cold = [](std::string_view) { return true; };
    const std::vector puts(30,
                           cold.scene.to_s3({}, "s3", "PUT /box/b", "new", "If-None-Match: *\r\n"));
    EXPECT_EQ(std::ranges::count(cold.scene.ask_at_once(puts), 200, status_of), 1);
    EXPECT_TRUE(cold.ask("GET /box/b").ends_with("\r\nnew"));
    EXPECT_EQ(status_of(cold.ask("GET /box/c")), 404);
    EXPECT_EQ(element_of(cold.ask("GET /box?list-type=2"), "KeyCount"), "2");
    EXPECT_EQ(status_of(cold.scene.ask(cold.scene.to_s3({.id = ""}, "s3", "GET /box/b", ""))), 403);
}

TEST(ColdRows, AStallHoldsUpWritersAndNoReader) {
    ColdScene cold;
    for (kv::ScanFaults* const store : {&cold.metadata, &cold.index}) {
        const std::uint64_t until_ms = cold.scene.now_ms() + 4000;
        store->is_behind = [&] { return cold.scene.now_ms() < until_ms; };
        Request get = cold.scene.to_s3({}, "s3", "GET /box/a", "");
        get.after = std::chrono::seconds(3);
        const auto answers =
            cold.scene.ask_at_once({cold.scene.to_s3({}, "s3", "PUT /box/a", "new"), get});
        store->is_behind = nullptr;
        EXPECT_EQ(status_of(answers[0]), 200);
        EXPECT_TRUE(answers[1].ends_with("\r\nbody"));  // so it did not wait for the PUT
        EXPECT_EQ(status_of(cold.ask("PUT /box/a", "body")), 200);
    }
}

TEST(ColdRows, ANodeAloneIsNotReadyWhileItsStoreHangs) {
    ColdScene cold;
    const std::uint64_t until_ms = cold.scene.now_ms() + 20'000;
    cold.metadata.is_behind = [&] { return cold.scene.now_ms() < until_ms; };
    std::vector requests{cold.scene.to_s3({}, "s3", "PUT /box/a", "new")};
    for (const int seconds : {6, 17, 24}) {
        requests.emplace_back(to_control("/readyz")).after = std::chrono::seconds(seconds);
    }
    const auto answers = cold.scene.ask_at_once(requests);
    cold.metadata.is_behind = nullptr;
    EXPECT_EQ(status_of(answers[1]), 200);
    EXPECT_EQ(status_of(answers[2]), 503);
    EXPECT_EQ(status_of(answers[3]), 200);
}

}  // namespace
}  // namespace hamster::node::scene::cold_rows_test
