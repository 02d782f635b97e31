#include "cluster/trust/secret_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <utility>

#include "runtime/prng.h"
#include "runtime/sim/simulator.h"

namespace hamster::cluster {
namespace {

using runtime::Task;
using ::testing::HasSubstr;

constexpr const char* kSecretPath = "cluster.secret";

class SecretFileTest : public ::testing::Test {
  protected:
    void SetUp() override { machine_.boot(); }
    void TearDown() override {
        machine_.crash([] {});
    }

    Result<SecretFile> read() {
        Result<SecretFile> out = fail(Code::kTimeout, "the task has not finished");
        simulator_.run_on(machine_, read_into(&machine_.world().disk, &out));
        return out;
    }
    void write(std::string content) {
        simulator_.run_on(machine_, write_to(&machine_.world().disk, std::move(content)));
    }
    FileKey new_file_key() { return {"key file", "wrapped", keys_.key()}; }

    runtime::sim::Simulator simulator_{1};
    runtime::sim::Machine& machine_ = simulator_.machine("a");
    runtime::Prng prng_{7};
    crypto::PredictableKeySource keys_{&prng_};

  private:
    static Task<void> read_into(runtime::Disk* disk, Result<SecretFile>* out) {
        auto result = co_await read_secret_file(disk, kSecretPath);
        *out = std::move(result);
    }
    static Task<void> write_to(runtime::Disk* disk, std::string content) {
        auto result = co_await runtime::write_file(disk, kSecretPath, std::move(content));
        EXPECT_TRUE(result);
    }
};

TEST_F(SecretFileTest, HoldsTheBareSecretWithoutAMasterKey) {
    const crypto::Key256 secret = keys_.key();
    write(make_secret_file(&keys_, std::nullopt, secret).content);
    EXPECT_EQ(machine_.durable_content(kSecretPath), std::string(base::as_text(secret.bytes())));
    const auto file = read();
    ASSERT_TRUE(file);
    EXPECT_TRUE(file->secret == secret);
}

TEST_F(SecretFileTest, IsLockedUntilItsOwnKeyOpensIt) {
    const crypto::Key256 secret = keys_.key();
    const FileKey key = new_file_key();
    const SecretFile made = make_secret_file(&keys_, key, secret);
    write(made.content);
    auto file = read();
    ASSERT_TRUE(file);
    EXPECT_EQ(file->mark, made.mark);
    EXPECT_EQ(file->open(new_file_key()).error().code, Code::kUnavailable);
    EXPECT_FALSE(file->secret);
    EXPECT_TRUE(file->open(key));
    EXPECT_TRUE(file->secret == secret);
}

// Damage must not look like a missing master key, which `rotate-key -lost` would act on.
TEST_F(SecretFileTest, TellsDamageFromAWrongKey) {
    const crypto::Key256 secret = keys_.key();
    const FileKey key = new_file_key();
    const std::string whole = make_secret_file(&keys_, key, secret).content;
    for (std::size_t at = 0; at < whole.size(); ++at) {
        std::string damaged = whole;
        damaged[at] = static_cast<char>(damaged[at] ^ 4);
        auto file = parse_secret_file(kSecretPath, damaged);
        if (file) {
            EXPECT_TRUE(file->open(key) && file->secret == secret) << at;
        } else {
            EXPECT_EQ(file.error().code, Code::kCorrupt) << at;
        }
    }
}

TEST_F(SecretFileTest, IsNeverCreatedByReading) {
    const auto file = read();
    ASSERT_FALSE(file);
    EXPECT_EQ(file.error().code, Code::kNotFound);
    EXPECT_FALSE(machine_.durable_content(kSecretPath));
}

TEST_F(SecretFileTest, RefusesAFileOfAnotherSizeAndLeavesIt) {
    for (const std::size_t size : {0U, 1U, 31U, 33U, 64U, 65537U}) {
        const std::string content(size, 'x');
        write(content);
        const auto file = read();
        ASSERT_FALSE(file) << size;
        EXPECT_EQ(file.error().code, Code::kCorrupt) << size;
        EXPECT_THAT(file.error().context, HasSubstr(kSecretPath));
        EXPECT_THAT(file.error().context, HasSubstr("32"));
        EXPECT_EQ(machine_.durable_content(kSecretPath), content);
    }
}

TEST_F(SecretFileTest, PassesAReadErrorOn) {
    write(make_secret_file(&keys_, std::nullopt, keys_.key()).content);
    machine_.set_faults({.read_eio_ppm = 1000000});
    const auto failed = read();
    ASSERT_FALSE(failed);
    EXPECT_EQ(failed.error().code, Code::kIo);
    machine_.set_faults({});
    EXPECT_TRUE(read());
}

}  // namespace
}  // namespace hamster::cluster
