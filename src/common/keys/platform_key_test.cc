#include "keys/platform_key.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <latch>
#include <thread>

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "crypto/secret.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::keys {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class PlatformKeyTest : public ::testing::Test {
 protected:
  void SetUp() override {
    unsetenv(kPlatformKeyVariable);
    file_ = ::testing::TempDir() + "platform_key_" + std::to_string(getpid());
    unlink(file_.c_str());
  }
  void TearDown() override {
    unlink(file_.c_str());
    unsetenv(kPlatformKeyVariable);
  }
  void write(const std::string& text, mode_t mode = 0600) {
    std::ofstream(file_) << text;
    chmod(file_.c_str(), mode);
  }
  void expect_load_error(const std::string& expected_message) {
    const auto key = load_platform_key(file_, IfMissing::kFail);
    EXPECT_EQ(key.status().code(), absl::StatusCode::kFailedPrecondition);
    EXPECT_THAT(base::str(key.status().message()), HasSubstr(expected_message));
  }
  std::string file_;
};

TEST_F(PlatformKeyTest, KeyIsCreatedOnceAndOnlyOnRequest) {
  expect_load_error("No such file");
  const auto created = load_platform_key(file_, IfMissing::kCreate);
  ASSERT_OK(created);
  EXPECT_EQ(created->find(1)->key.size(), 32u);
  struct stat info {};
  ASSERT_EQ(stat(file_.c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777, 0600u);
  EXPECT_EQ(info.st_nlink, 1u);
  EXPECT_EQ(load_platform_key(file_, IfMissing::kCreate)->to_text().reveal(),
            created->to_text().reveal());
}

TEST_F(PlatformKeyTest, ConcurrentCreatorsGetSameKey) {
  std::latch start(8);
  std::vector<std::string> keys(8);
  std::vector<std::thread> creators;
  creators.reserve(keys.size());
  for (auto& key : keys) {
    creators.emplace_back([&] {
      start.arrive_and_wait();
      const auto created = load_platform_key(file_, IfMissing::kCreate);
      if (created.ok()) key = created->find(1)->key.reveal();
    });
  }
  for (auto& creator : creators) creator.join();
  EXPECT_EQ(keys[0].size(), 32u);
  for (const auto& key : keys) EXPECT_EQ(key, keys[0]);
}

TEST_F(PlatformKeyTest, RejectsInsecureOrMalformedFileWithoutQuotingIt) {
  const std::string hex(64, 'a');
  write(hex + "\n", 0660);
  expect_load_error("is accessible to other users");
  for (const std::string& malformed : {std::string(), std::string(63, 'a'), std::string(65, 'a'),
                                       hex + "\n\n\n\n", std::string(63, 'a') + "g"}) {
    write(malformed);
    expect_load_error("must contain exactly 64 hex digits");
    EXPECT_THAT(base::str(load_platform_key(file_, IfMissing::kCreate).status().message()),
                Not(HasSubstr("aaaa")));
  }
}

TEST_F(PlatformKeyTest, LoadsGroupReadableFileOfRootThroughSymbolicLink) {
  if (geteuid() != 0) GTEST_SKIP() << "requires root";
  write(std::string(64, 'a'), 0440);
  const std::string link = file_ + ".link";
  std::filesystem::create_symlink(file_, link);
  EXPECT_OK(load_platform_key_file(link));
  std::filesystem::remove(link);
}

TEST_F(PlatformKeyTest, EnvironmentVariableOverridesFile) {
  write(std::string(64, 'a') + "\n");
  setenv(kPlatformKeyVariable, std::string(64, 'b').c_str(), 1);
  EXPECT_EQ(load_platform_key(file_, IfMissing::kFail)->find(1)->key.reveal(),
            std::string(32, '\xbb'));
  setenv(kPlatformKeyVariable, "too short", 1);
  expect_load_error("BOOKSTORE_PLATFORM_KEY");
}

TEST(DeriveKey, KeysAreDeterministicAndDifferByPurpose) {
  const crypto::Secret platform(std::string(32, 'p'));
  const crypto::Secret other(std::string(32, 'q'));
  EXPECT_EQ(derive_key(platform, "vault").reveal(), derive_key(platform, "vault").reveal());
  EXPECT_NE(derive_key(platform, "vault").reveal(), derive_key(platform, "fingerprint").reveal());
  EXPECT_NE(key_check_value(PlatformKey(platform)), key_check_value(PlatformKey(other)));
  EXPECT_EQ(key_check_value(PlatformKey(platform)).size(), 64u);
}

constexpr base::DurationMs kActivationDelayMs = 5'000;

crypto::Secret filled_key(char fill) {
  return crypto::Secret(std::string(kPlatformKeySize, fill));
}

class KeyRingTest : public ::testing::Test {
 protected:
  // Returns the key as another process reads it from the file.
  PlatformKey reloaded() const { return PlatformKey::parse(file_.to_text().reveal()).value(); }
  void rotate() {
    ASSERT_OK(file_.add_version(filled_key('2'), clock_.wall_ms() + kActivationDelayMs));
    ASSERT_OK(ring_.replace(reloaded()));
  }
  void rotate_and_retire() {
    rotate();
    clock_.advance(kActivationDelayMs);
    ASSERT_OK(file_.retire(1, clock_.wall_ms()));
    ASSERT_OK(ring_.replace(reloaded()));
  }

  base::FakeClock clock_;
  PlatformKey file_{filled_key('1')};
  KeyRing ring_{PlatformKey(filled_key('1')), clock_};
};

TEST_F(KeyRingTest, NewVersionVerifiesAtOnceAndSignsAfterItsDelay) {
  const std::string old_token = ring_.sign("token", "ada");
  const std::string old_hmac = ring_.hmac("card", "4242");
  rotate();
  EXPECT_EQ(ring_.sign("token", "ada"), old_token);
  const base::FakeClock ahead(clock_.wall_ms() + kActivationDelayMs);
  const std::string new_token = KeyRing(reloaded(), ahead).sign("token", "ada");
  EXPECT_THAT(new_token, testing::StartsWith("v2.ada."));
  EXPECT_EQ(ring_.verify("token", new_token), "ada");
  clock_.advance(kActivationDelayMs);
  EXPECT_EQ(ring_.sign("token", "ada"), new_token);
  EXPECT_NE(ring_.hmac("card", "4242"), old_hmac);
  EXPECT_EQ(ring_.verify("token", old_token), "ada");
  EXPECT_EQ(ring_.verify("another purpose", new_token), std::nullopt);
}

TEST_F(KeyRingTest, RetiredVersionForgesNothingAndLeavesTheFile) {
  const std::string old_token = ring_.sign("token", "ada");
  rotate_and_retire();
  EXPECT_EQ(ring_.verify("token", old_token), std::nullopt);
  const crypto::Secret leaked = derive_key(filled_key('1'), "token");
  EXPECT_EQ(ring_.verify("token",
                         "v2.ada." + base::to_hex(crypto::hmac_sha256(leaked.reveal(), "v2.ada"))),
            std::nullopt);
  EXPECT_EQ(file_.to_text().reveal().find(base::to_hex(filled_key('1').reveal())),
            std::string::npos);
}

// Existing databases hold hashes under keys that were derived directly from the one-line file.
TEST_F(KeyRingTest, LookupKeysAndCheckValueSurviveRetirement) {
  const crypto::Secret other_purpose = ring_.lookup_key("anything");
  rotate_and_retire();
  for (const char* purpose :
       {"orders customer", "orders key scope", "orders idempotency key", "key check"}) {
    EXPECT_EQ(ring_.lookup_key(purpose).reveal(), derive_key(filled_key('1'), purpose).reveal());
  }
  EXPECT_EQ(ring_.lookup_key("anything").reveal(), other_purpose.reveal());
  EXPECT_NE(ring_.lookup_key("vault").reveal(), derive_key(filled_key('1'), "vault").reveal());
  EXPECT_EQ(key_check_value(*ring_.current()), key_check_value(PlatformKey(filled_key('1'))));
}

TEST_F(KeyRingTest, KeyOfAnotherShopIsRefused) {
  const std::string token = ring_.sign("token", "ada");
  EXPECT_TRUE(absl::IsFailedPrecondition(ring_.replace(PlatformKey(filled_key('o')))));
  EXPECT_EQ(ring_.verify("token", token), "ada");
}

TEST_F(KeyRingTest, OnlyVersionOlderThanSigningVersionCanBeRetired) {
  rotate();
  for (const uint32_t number : {1, 2, 3}) EXPECT_FALSE(file_.retire(number, clock_.wall_ms()).ok());
  clock_.advance(kActivationDelayMs);
  EXPECT_FALSE(file_.retire(2, clock_.wall_ms()).ok());
  EXPECT_OK(file_.retire(1, clock_.wall_ms()));
  EXPECT_EQ(file_.signing_version(0).number, 2u) << "a slow clock still finds a version";
}

TEST_F(KeyRingTest, NumberOfVersionsIsLimited) {
  while (file_.versions().size() < kKeyVersionsMax)
    ASSERT_OK(file_.add_version(filled_key('n'), 0));
  EXPECT_TRUE(absl::IsFailedPrecondition(file_.add_version(filled_key('n'), 0)));
  EXPECT_EQ(reloaded().versions().size(), kKeyVersionsMax);
}

TEST_F(KeyRingTest, TruncatedFileIsRejected) {
  rotate();
  const crypto::Secret text = file_.to_text();
  for (size_t size = 0; size + 1 < text.size(); ++size)
    EXPECT_FALSE(PlatformKey::parse(text.reveal().substr(0, size)).has_value()) << size;
}

}  // namespace
}  // namespace bookstore::keys
