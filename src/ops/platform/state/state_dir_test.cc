#include "platform/state/state_dir.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <filesystem>

#include "base/file.h"
#include "tests/fakes/base/file_call_recorder.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

class StateDirTest : public testing::Test {
 protected:
  StateDirTest()
      : state_(fs::temp_directory_path() / ("state_dir_test." + std::to_string(getpid()))) {
    EXPECT_OK(state_.create());
  }
  ~StateDirTest() override { fs::remove_all(state_.path()); }
  const StateDir state_;
};

TEST_F(StateDirTest, SecondLockFailsAndNamesHolder) {
  EXPECT_EQ(running_supervisor(state_), std::nullopt);
  {
    const auto first = StateLock::take(state_);
    ASSERT_OK(first);
    EXPECT_EQ(running_supervisor(state_), getpid());
    const auto second = StateLock::take(state_);
    ASSERT_EQ(second.status().code(), absl::StatusCode::kAlreadyExists);
    EXPECT_NE(second.status().message().find(std::to_string(getpid())), absl::string_view::npos);
  }
  EXPECT_EQ(running_supervisor(state_), std::nullopt);
  EXPECT_OK(StateLock::take(state_));
}

TEST_F(StateDirTest, LockIsPrivate) {
  ASSERT_OK(StateLock::take(state_));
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
  EXPECT_OK(StateLock::take(state_));
}

TEST_F(StateDirTest, KeyFileIsCreatedOnceWithOwnerOnlyAccess) {
  ASSERT_OK(ensure_key_file(state_.key_file()));
  struct stat status {};
  ASSERT_EQ(stat(state_.key_file().c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);
  const auto key = base::read_file(state_.key_file());
  ASSERT_OK(key);
  EXPECT_EQ(key->size(), 65u);
  ASSERT_OK(ensure_key_file(state_.key_file()));
  EXPECT_EQ(*base::read_file(state_.key_file()), *key);
}

TEST_F(StateDirTest, NewPlatformKeyIsSyncedThenLinkedThenDirectoryIsSynced) {
  base::FileCallRecorder recorder;
  ASSERT_OK(ensure_key_file(state_.key_file()));
  EXPECT_THAT(recorder.calls,
              testing::ElementsAre("fsync file of 65 bytes", "link to platform.key",
                                   "fsync directory " + state_.path().filename().string()));
}

TEST_F(StateDirTest, RejectsKeyFileReadableByOthers) {
  ASSERT_OK(ensure_key_file(state_.key_file()));
  chmod(state_.key_file().c_str(), 0644);
  EXPECT_EQ(ensure_key_file(state_.key_file()).code(), absl::StatusCode::kPermissionDenied);
}

TEST_F(StateDirTest, CreateReportsFolderThatCannotBeCreated) {
  ASSERT_OK(base::write_file(state_.path() / "file", "x"));
  const absl::Status status = StateDir(state_.path() / "file" / "below").create();
  ASSERT_FALSE(status.ok());
  EXPECT_NE(status.message().find("cannot create the folder"), absl::string_view::npos);
}

}  // namespace
}  // namespace bookstore::platform
