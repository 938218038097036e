#include "orders/routes/settings_watch.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <thread>

#include "absl/strings/str_replace.h"
#include "base/deadline.h"
#include "base/file.h"
#include "selling/settings/settings_file.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_routes {
namespace {

namespace fs = std::filesystem;

// The files are laid out like a Kubernetes ConfigMap, whose link to the data changes atomically.
class SettingsWatchTest : public ::testing::Test {
 protected:
  ~SettingsWatchTest() override { fs::remove_all(folder_); }

  void publish(const std::string& seller, const std::string& terms) {
    const fs::path version = folder_ / std::to_string(++versions_);
    fs::create_directories(version);
    const std::string text = absl::StrReplaceAll(selling::example_files().at("shop.toml"),
                                                 {{"Example Books GmbH", seller}});
    ASSERT_OK(base::write_file(version / "shop.toml", text, {.durable = false}));
    ASSERT_OK(base::write_file(version / "terms.en.md", terms, {.durable = false}));
    fs::create_symlink(version, folder_ / "next");
    fs::rename(folder_ / "next", folder_ / "data");
  }
  bool eventually(const std::function<bool()>& condition) const {
    const base::Deadline deadline = base::Deadline::after(clock_, 60'000);
    while (!condition() && !deadline.passed(clock_))
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    return condition();
  }

  const fs::path folder_ = fs::temp_directory_path() / ("settings-" + std::to_string(getpid()));
  const fs::path file_ = folder_ / "data" / "shop.toml";
  base::SystemClock clock_;
  int versions_ = 0;
};

TEST_F(SettingsWatchTest, InvalidPageKeepsTheSettingsUntilItIsCorrected) {
  EXPECT_FALSE(SettingsWatch::start(file_, selling::PaymentProvider::kSandbox, clock_).ok());
  publish("First", "Old");
  EXPECT_FALSE(SettingsWatch::start(file_, selling::PaymentProvider::kStripeLive, clock_).ok());
  const auto watch =
      SettingsWatch::start(file_, selling::PaymentProvider::kSandbox, clock_).value();
  publish("Second", "<div>");
  ASSERT_TRUE(eventually([&] { return !watch->error().empty(); }));
  EXPECT_THAT(watch->error(), ::testing::HasSubstr("terms.en.md:1: "));
  EXPECT_EQ(watch->settings().current()->seller.name, "First");
  publish("Second", "New");
  ASSERT_TRUE(eventually([&] { return watch->error().empty(); }));
  EXPECT_EQ(watch->settings().current()->seller.name, "Second");
  EXPECT_EQ(watch->settings().current()->legal_pages.at("terms").at(0).html, "<p>New</p>\n");
}

}  // namespace
}  // namespace bookstore::order_routes
