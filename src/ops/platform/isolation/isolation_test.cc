// tests/system/security/test_isolation.py checks a whole platform.
#include "platform/isolation/isolation.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/capability.h>
#include <sys/stat.h>

#include <fstream>

#include "base/status.h"
#include "platform/isolation/ownership.h"
#include "platform/isolation/runtime_folder.h"
#include "platform/os/ports.h"
#include "platform/supervisor/subprocess.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

class IsolationTest : public ::testing::Test {
 protected:
  static constexpr uid_t kOtherUser = 65'534;

  IsolationTest() { std::filesystem::create_directories(folder_ / "data"); }
  ~IsolationTest() override { std::filesystem::remove_all(folder_); }

  static uid_t owner_of(const std::filesystem::path& path) {
    struct stat status {};
    EXPECT_EQ(stat(path.c_str(), &status), 0) << path;
    return status.st_uid;
  }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("isolation_test." + std::to_string(getpid()));
};

TEST_F(IsolationTest, ChangeOwnerSkipsLinksInFolder) {
  if (geteuid() != 0) GTEST_SKIP() << "requires root";
  for (const char* name : {"secret", "data/log"}) std::ofstream(folder_ / name) << "x";
  std::filesystem::create_symlink(folder_ / "secret", folder_ / "data/file_link");
  std::filesystem::create_directory_symlink(folder_, folder_ / "data/folder_link");
  std::filesystem::create_hard_link(folder_ / "secret", folder_ / "data/hard_link");
  ASSERT_OK(change_owner(folder_ / "data", kOtherUser, kOtherUser));
  EXPECT_EQ(owner_of(folder_ / "data/log"), kOtherUser);
  EXPECT_EQ(owner_of(folder_ / "secret"), 0u);
  EXPECT_EQ(owner_of(folder_), 0u);
}

TEST_F(IsolationTest, RuntimeFolderReplacesStaleFolderAndIsDeletedAfterUse) {
  const std::filesystem::path path = RuntimeFolder::path_for(StateDir(folder_));
  std::filesystem::create_directories(path / "7101");
  {
    const auto runtime = RuntimeFolder::create(StateDir(folder_));
    ASSERT_OK(runtime);
    EXPECT_TRUE(std::filesystem::is_empty(path));
    EXPECT_EQ(std::filesystem::status(path).permissions(), std::filesystem::perms::owner_all);
  }
  EXPECT_FALSE(std::filesystem::exists(path));
}

TEST_F(IsolationTest, RuntimeFolderRejectsLinkOfAnotherUser) {
  if (geteuid() != 0) GTEST_SKIP() << "requires root";
  const std::filesystem::path path = RuntimeFolder::path_for(StateDir(folder_));
  std::filesystem::create_directory_symlink(folder_, path);
  ASSERT_EQ(lchown(path.c_str(), kOtherUser, kOtherUser), 0);
  EXPECT_TRUE(absl::IsPermissionDenied(RuntimeFolder::create(StateDir(folder_)).status()));
  std::filesystem::remove(path);
}

TEST_F(IsolationTest, ReservedPortIsInUseUntilReleased) {
  base::SystemRandom random;
  const uint16_t port = choose_consecutive_ports(1, random).value();
  {
    const auto sockets = reserve_address("localhost:" + std::to_string(port), geteuid());
    ASSERT_OK(sockets);
    EXPECT_FALSE(port_is_free(port));
  }
  EXPECT_TRUE(port_is_free(port));
}

// Otherwise the kernel would distribute the requests to one port between two shops.
TEST_F(IsolationTest, SameUserCannotReservePortTwice) {
  base::SystemRandom random;
  const std::string port = std::to_string(choose_consecutive_ports(1, random).value());
  for (const std::string first : {"localhost:", "0.0.0.0:"}) {
    const auto sockets = reserve_address(first + port, geteuid());
    ASSERT_OK(sockets);
    for (const std::string second : {"localhost:", "0.0.0.0:"})
      EXPECT_TRUE(absl::IsAlreadyExists(reserve_address(second + port, geteuid()).status()))
          << first << ' ' << second;
  }
}

TEST_F(IsolationTest, ConfinedProcessKeepsOnlyListedCapabilities) {
  SubprocessSpec spec{.argv = {"/bin/cat", "/proc/self/status"}, .confined = true};
  EXPECT_THAT(
      run_subprocess(spec).value().output,
      ::testing::AllOf(::testing::HasSubstr("NoNewPrivs:\t1"), ::testing::HasSubstr("Umask:\t0077"),
                       ::testing::HasSubstr("CapPrm:\t0000000000000000")));
  if (geteuid() != 0) return;
  spec.user = User{"other", kOtherUser, kOtherUser};
  spec.capabilities = {CAP_NET_BIND_SERVICE};
  EXPECT_THAT(run_subprocess(spec).value().output,
              ::testing::HasSubstr("CapEff:\t0000000000000400"));
}

}  // namespace
}  // namespace bookstore::platform
