#include "keys/platform_key.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <latch>
#include <thread>

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/secret.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bookstore::keys {
namespace {

using base::to_hex;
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
  ASSERT_TRUE(created.ok()) << created.status();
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
  EXPECT_TRUE(load_platform_key_file(link).ok());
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

}  // namespace
}  // namespace bookstore::keys
