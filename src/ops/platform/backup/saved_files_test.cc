#include "platform/backup/saved_files.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include "base/file.h"
#include "platform/config/config_file.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

class SavedFilesTest : public testing::Test {
 protected:
  SavedFilesTest() {
    fs::create_directories(original_.path());
    fs::create_directories(copy_.path());
    for (const char* name : {"platform.key", "fraud.key", "admin.token", "shop.toml", "terms.en.md",
                             "logo.png", "smtp", "unrelated"})
      EXPECT_OK(ensure_key_file(original_.path() / name));
    for (const auto& [name, values] : settings_)
      EXPECT_OK(update_config(original_, {{name, values}}));
  }
  ~SavedFilesTest() override { fs::remove_all(root_); }

  const fs::path root_ = testing::TempDir() + "saved-files-" + std::to_string(getpid());
  const StateDir original_{root_ / "original"}, copy_{root_ / "copy"};
  const Settings settings_ = {{"shop-name", {"Books"}},
                              {"shop-settings", {(original_.path() / "shop.toml").string()}},
                              {"smtp-password-file", {(original_.path() / "smtp").string()}},
                              {"backup-repository", {"/mnt/backup"}}};
};

TEST_F(SavedFilesTest, InstalledOptionsNameTheCopiesAndNoRepository) {
  ASSERT_OK(install_saved_files(collect_state_files(original_, settings_).value(), copy_));
  const fs::path shop = copy_.path() / "settings/shop-settings";
  const fs::path password = copy_.path() / "settings/smtp-password-file/smtp";
  EXPECT_EQ(parse_config(base::read_file(copy_.config_file()).value()).value(),
            (Settings{{"shop-name", {"Books"}},
                      {"shop-settings", {(shop / "shop.toml").string()}},
                      {"smtp-password-file", {password.string()}}}));
  EXPECT_EQ(base::read_file(copy_.key_file()).value(),
            base::read_file(original_.key_file()).value());
  EXPECT_EQ(fs::status(shop / "terms.en.md").permissions(), fs::perms(0644));
  EXPECT_EQ(fs::status(password).permissions(), fs::perms(0600));
  EXPECT_TRUE(fs::exists(shop / "logo.png"));
  EXPECT_FALSE(fs::exists(shop / "unrelated"));
}

TEST_F(SavedFilesTest, DamagedKeyIsNotCollected) {
  fs::resize_file(original_.key_file(), 10);
  EXPECT_FALSE(collect_state_files(original_, settings_).ok());
}

TEST_F(SavedFilesTest, NameOutsideTheStateFolderIsRejected) {
  EXPECT_TRUE(absl::IsDataLoss(install_saved_files({{"../escaped", "x"}}, copy_)));
}

}  // namespace
}  // namespace bookstore::platform
