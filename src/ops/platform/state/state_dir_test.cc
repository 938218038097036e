#include "platform/state/state_dir.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <filesystem>

#include "base/file.h"
#include "tests/fakes/base/file_call_recorder.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

class StateDirTest : public testing::Test {
 protected:
  StateDirTest()
      : state_(fs::temp_directory_path() / ("state_dir_test." + std::to_string(getpid()))) {
    EXPECT_TRUE(state_.create().ok());
  }
  ~StateDirTest() override { fs::remove_all(state_.path()); }
  const StateDir state_;
};

TEST_F(StateDirTest, SecondLockFailsAndNamesHolder) {
  EXPECT_EQ(running_supervisor(state_), std::nullopt);
  {
    const auto first = StateLock::take(state_);
    ASSERT_TRUE(first.ok());
    EXPECT_EQ(running_supervisor(state_), getpid());
    const auto second = StateLock::take(state_);
    ASSERT_EQ(second.status().code(), absl::StatusCode::kAlreadyExists);
    EXPECT_NE(second.status().message().find(std::to_string(getpid())), absl::string_view::npos);
  }
  EXPECT_EQ(running_supervisor(state_), std::nullopt);
  EXPECT_TRUE(StateLock::take(state_).ok());
}

TEST_F(StateDirTest, LockIsPrivate) {
  ASSERT_TRUE(StateLock::take(state_).ok());
  EXPECT_EQ(std::filesystem::status(state_.lock()).permissions(), std::filesystem::perms(0600));
}

TEST_F(StateDirTest, RelativePathOfMissingFolderBecomesAbsolute) {
  // The database runs as another user in another working directory.
  EXPECT_TRUE(StateDir("no_such_folder/state").path().is_absolute());
}

TEST_F(StateDirTest, LockIsReleasedWhenHolderIsKilled) {
  const pid_t holder = fork();
  if (holder == 0) {
    const auto lock = StateLock::take(state_);
    kill(getpid(), SIGKILL);
  }
  waitpid(holder, nullptr, 0);
  EXPECT_TRUE(StateLock::take(state_).ok());
}

TEST_F(StateDirTest, KeyFileIsCreatedOnceWithOwnerOnlyAccess) {
  ASSERT_TRUE(ensure_key_file(state_.key_file()).ok());
  struct stat status {};
  ASSERT_EQ(stat(state_.key_file().c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
  const auto key = base::read_file(state_.key_file());
  ASSERT_TRUE(key.ok());
  EXPECT_EQ(key->size(), 65u);
  ASSERT_TRUE(ensure_key_file(state_.key_file()).ok());
  EXPECT_EQ(*base::read_file(state_.key_file()), *key);
}

TEST_F(StateDirTest, NewPlatformKeyIsSyncedThenLinkedThenDirectoryIsSynced) {
  base::FileCallRecorder recorder;
  ASSERT_TRUE(ensure_key_file(state_.key_file()).ok());
  EXPECT_THAT(recorder.calls,
              testing::ElementsAre("fsync file of 65 bytes", "link to platform.key",
                                   "fsync directory " + state_.path().filename().string()));
}

TEST_F(StateDirTest, RejectsKeyFileReadableByOthers) {
  ASSERT_TRUE(ensure_key_file(state_.key_file()).ok());
  chmod(state_.key_file().c_str(), 0644);
  EXPECT_EQ(ensure_key_file(state_.key_file()).code(), absl::StatusCode::kPermissionDenied);
}

TEST_F(StateDirTest, CreateReportsFolderThatCannotBeCreated) {
  ASSERT_TRUE(base::write_file(state_.path() / "file", "x").ok());
  const absl::Status status = StateDir(state_.path() / "file" / "below").create();
  ASSERT_FALSE(status.ok());
  EXPECT_NE(status.message().find("cannot create the folder"), absl::string_view::npos);
}

}  // namespace
}  // namespace bookstore::platform
