#include "platform/state/original_folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/file.h"
#include "base/status.h"
#include "platform/state/endpoints.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

class OriginalFolderTest : public testing::Test {
 protected:
  static constexpr char kUrl[] = "postgresql://db/shop";

  OriginalFolderTest() { fs::create_directories(shop_.path()); }
  ~OriginalFolderTest() override { fs::remove_all(root_); }

  // Leaves the files of one run of `up` in `shop_`.
  void run_with(const std::string& url) {
    ASSERT_EQ(error_of(shop_, url), "");
    ASSERT_OK(write_endpoints(shop_.endpoints(), {.http_port = 8080,
                                                  .database = url,
                                                  .database_is_external = !url.empty(),
                                                  .key_file = shop_.key_file()}));
  }
  void run_with_link() {
    fs::create_directory_symlink(root_ / "system", shop_.database());
    run_with("");
  }
  void copy() {
    fs::copy(shop_.path(), other_.path(),
             fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  }
  static std::string error_of(const StateDir& state, const std::string& url, bool moved = false) {
    return base::str(check_original_folder(state, url, moved).message());
  }

  const fs::path root_ = fs::temp_directory_path() / ("original." + std::to_string(getpid()));
  const StateDir shop_{root_ / "shop"}, other_{root_ / "other"};
};

TEST_F(OriginalFolderTest, CopyWithLinkIsRefusedEvenAsMovedWhileOriginalExists) {
  run_with_link();
  copy();
  EXPECT_THAT(error_of(other_, "", /*moved=*/true), HasSubstr("is a copy of"));
  EXPECT_EQ(error_of(shop_, ""), "");
}

TEST_F(OriginalFolderTest, CopyIsRefusedWithSameExternalDatabaseAndAcceptedWithAnother) {
  run_with(kUrl);
  copy();
  EXPECT_THAT(error_of(other_, kUrl), HasSubstr("is a copy of"));
  EXPECT_EQ(error_of(other_, "postgresql://db/trial"), "");
  EXPECT_EQ(read_endpoints(other_.endpoints())->database, "postgresql://db/trial");
}

TEST_F(OriginalFolderTest, CopyThatContainsItsDatabaseIsAccepted) {
  fs::create_directory(shop_.database());
  run_with("");
  copy();
  EXPECT_EQ(error_of(other_, ""), "");
}

TEST_F(OriginalFolderTest, CopyAtPathOfOriginalIsRefused) {
  run_with_link();
  copy();
  fs::remove_all(shop_.path());
  fs::rename(other_.path(), shop_.path());
  EXPECT_THAT(error_of(shop_, ""), HasSubstr("up --moved"));
}

TEST_F(OriginalFolderTest, MovedFolderNeedsConfirmationOnce) {
  run_with(kUrl);
  fs::rename(shop_.path(), other_.path());
  EXPECT_THAT(error_of(other_, kUrl), HasSubstr("up --moved"));
  EXPECT_EQ(error_of(other_, kUrl, /*moved=*/true), "");
  EXPECT_EQ(error_of(other_, kUrl), "");
}

TEST_F(OriginalFolderTest, FolderWithoutLocationFileIsAcceptedAndItsCopyIsRefused) {
  run_with_link();
  fs::remove(shop_.location_file());
  copy();
  EXPECT_THAT(error_of(other_, ""), HasSubstr("is a copy of"));
  EXPECT_EQ(error_of(shop_, ""), "");
}

TEST_F(OriginalFolderTest, UnfinishedRestoreIsRefused) {
  ASSERT_OK(base::write_file(shop_.restore_marker(), ""));
  EXPECT_THAT(error_of(shop_, "", /*moved=*/true), HasSubstr("did not finish"));
}

}  // namespace
}  // namespace bookstore::platform
