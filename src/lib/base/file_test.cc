#include "base/file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <iterator>

#include "base/status.h"
#include "tests/fakes/base/file_call_recorder.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::base {
namespace {

class FileTest : public testing::Test {
 protected:
  FileTest() { std::filesystem::create_directories(directory_); }
  ~FileTest() override { std::filesystem::remove_all(directory_); }

  auto file_count() const {
    return std::distance(std::filesystem::directory_iterator(directory_), {});
  }

  const std::string directory_name_ = "file_test." + std::to_string(getpid());
  const std::filesystem::path directory_ = std::filesystem::temp_directory_path() / directory_name_;
  const std::filesystem::path path_ = directory_ / "file";
};

TEST_F(FileTest, ReadReturnsWrittenBytes) {
  for (const std::string& contents : {std::string(100'000, '\0') + "\r\n\xff", std::string()}) {
    ASSERT_OK(write_file(path_, contents));
    EXPECT_EQ(read_file(path_).value(), contents);
  }
  EXPECT_EQ(file_count(), 1);
}

TEST_F(FileTest, ReadAboveLimitFails) {
  ASSERT_OK(write_file(path_, "12345"));
  EXPECT_OK(read_file(path_, 5));
  EXPECT_EQ(read_file(path_, 4).status(),
            absl::InvalidArgumentError("cannot read " + path_.string() + ": larger than 4 bytes"));
  EXPECT_TRUE(absl::IsInvalidArgument(read_file("/dev/zero", 100'000).status()));
}

TEST_F(FileTest, ErrorsNamePathAndCause) {
  EXPECT_EQ(read_file(path_).status(),
            absl::NotFoundError("cannot read " + path_.string() + ": No such file or directory"));
  EXPECT_THAT(str(read_file(directory_).status().message()), testing::EndsWith("Is a directory"));
  EXPECT_TRUE(absl::IsNotFound(write_file(path_ / "child", "x")));
}

TEST_F(FileTest, OverwriteAppliesNewMode) {
  using std::filesystem::perms;
  ASSERT_OK(write_file(path_, "public"));
  ASSERT_OK(write_file(path_, "secret", {.mode = 0600}));
  EXPECT_EQ(std::filesystem::status(path_).permissions(), perms::owner_read | perms::owner_write);
}

TEST_F(FileTest, DurableWriteSyncsFileThenRenamesThenSyncsDirectory) {
  FileCallRecorder recorder;
  ASSERT_OK(write_file(path_, "abc"));
  EXPECT_THAT(recorder.calls, testing::ElementsAre("fsync file of 3 bytes", "rename to file",
                                                   "fsync directory " + directory_name_));
}

TEST_F(FileTest, NonDurableWriteDoesNotSync) {
  FileCallRecorder recorder;
  ASSERT_OK(write_file(path_, "abc", {.durable = false}));
  EXPECT_THAT(recorder.calls, testing::ElementsAre("rename to file"));
}

TEST_F(FileTest, WriteWithoutOverwriteKeepsExistingFile) {
  ASSERT_OK(write_file(path_, "first", {.overwrite = false}));
  EXPECT_TRUE(absl::IsAlreadyExists(write_file(path_, "second", {.overwrite = false})));
  EXPECT_EQ(read_file(path_).value(), "first");
  EXPECT_EQ(file_count(), 1);
}

TEST_F(FileTest, FailedSyncKeepsOldFileAndRemovesTemporaryFile) {
  ASSERT_OK(write_file(path_, "old"));
  FileCallRecorder recorder;
  recorder.fsync_error = ENOSPC;
  EXPECT_TRUE(absl::IsResourceExhausted(write_file(path_, "new")));
  EXPECT_EQ(read_file(path_).value(), "old");
  EXPECT_EQ(file_count(), 1);
}

}  // namespace
}  // namespace bookstore::base
