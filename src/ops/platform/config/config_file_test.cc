#include "platform/config/config_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "base/file.h"
#include "platform/options.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using Values = std::vector<std::string>;

class ConfigFile : public ::testing::Test {
 protected:
  static std::string make_folder() {
    std::string folder = ::testing::TempDir() + "/bookstore-config-XXXXXX";
    EXPECT_NE(mkdtemp(folder.data()), nullptr);
    return folder;
  }
  ~ConfigFile() override { std::filesystem::remove_all(state_.path()); }

  void write(const std::string& text) { std::ofstream(state_.config_file()) << text; }
  // Loads the file into options_ and returns the error message, if any.
  std::string load(SettingChanges changes = {}) {
    options_ = {.state = state_.path(), .changes = std::move(changes)};
    return std::string(load_config(options_).message());
  }

  const StateDir state_{make_folder()};
  PlatformOptions options_;
};

TEST_F(ConfigFile, MissingFileGivesSafeDefaults) {
  ASSERT_EQ(load(), "");
  EXPECT_EQ(options_.listen_host, "localhost");
  EXPECT_THAT(options_.allowed_origins, IsEmpty());
  EXPECT_THAT(exposure_warnings(options_), IsEmpty());
}

TEST_F(ConfigFile, StoredOptionsAreLoadedAndFileIsPrivate) {
  ASSERT_OK(update_config(state_, {{"tls", Values{"true"}},
                                   {"database", Values{"password='a\"b\\c' host=db"}},
                                   {"fraud.log-level", Values{"debug"}},
                                   {"allow-origin", Values{"https://a.example", "*"}}}));
  ASSERT_EQ(load(), "");
  EXPECT_TRUE(options_.tls);
  EXPECT_EQ(options_.database, "password='a\"b\\c' host=db");
  EXPECT_THAT(options_.allowed_origins, ElementsAre("https://a.example", "*"));
  EXPECT_THAT(exposure_warnings(options_), ElementsAre(HasSubstr("any web site")));
  EXPECT_THAT(describe_settings(options_.settings), Not(HasSubstr("password")));
  EXPECT_EQ(std::filesystem::status(state_.config_file()).permissions(),
            std::filesystem::perms(0600));
}

TEST_F(ConfigFile, CommandLineOverridesAndResetsWithoutWriting) {
  const std::string text = "tls = true\ncheckers = 99\ntrusted-proxy = ['10.0.0.1']\n";
  write(text);
  ASSERT_EQ(
      load({{"tls", Values{"false"}}, {"checkers", std::nullopt}, {"trusted-proxy", Values{}}}),
      "");
  EXPECT_FALSE(options_.tls);
  EXPECT_EQ(options_.checkers, 1);
  EXPECT_THAT(options_.trusted_proxies, IsEmpty());
  EXPECT_EQ(base::read_file(state_.config_file()).value(), text);
}

TEST_F(ConfigFile, InvalidFileGivesErrorWithFileAndKey) {
  const std::pair<std::string, std::string> cases[] = {
      {"tsl = true", ": tsl: unknown option"},
      {"reset-key = true", ": reset-key: unknown option"},
      {"tls = 'yes'", ": tls: 'yes' is neither true nor false"},
      {"http = [1, 2]", ": http: needs exactly one value"},
      {"listen = '0.0.0.0:80'", ": listen: '0.0.0.0:80' is neither"},
      {"[frod]\nx = 1", ": frod.x: unknown service"},
      {"[fraud]\nkey-file = '/k'", ": fraud.key-file: 'up' sets this option"},
      {"[fraud]\nthraeds = 4", ": fraud.thraeds: unknown option"},
      {"[inventory]\nthreads = 0", ": inventory.threads: '0' is not a number from 1 to 64"},
      {"[fraud.rules]\nx = 1", ": fraud.rules: expected text"},
      {"http = 1\ntls = tr", ": line 2"},
      {std::string(64, '\0'), ": line 1"},
      {"", " is empty"}};
  for (const auto& [text, error] : cases) {
    write(text);
    EXPECT_THAT(load(), HasSubstr(state_.config_file().string() + error));
  }
}

TEST_F(ConfigFile, InvalidArgumentGivesErrorWithOption) {
  EXPECT_EQ(load({{"executors", Values{"2"}}}), "--executors: must be 1, 3 or 5");
  EXPECT_EQ(load({{"tsl", std::nullopt}}), "--unset tsl: unknown option");
}

TEST_F(ConfigFile, RetentionOptionsAreCheckedBeforeAnythingStarts) {
  EXPECT_THAT(load({{"orchestrator.retain-histories", Values{"30"}}}),
              HasSubstr("--set orchestrator.retain-histories: '30' is not valid"));
  EXPECT_THAT(load({{"orchestrator.retention-confirm-date", Values{"today"}}}),
              HasSubstr("YYYY-MM-DD"));
  EXPECT_EQ(load({{"orchestrator.retain-histories", Values{"never"}}}), "");
}

TEST_F(ConfigFile, LostDatabaseLineDoesNotSelectEmbeddedDatabase) {
  ASSERT_OK(write_endpoints(
      state_.endpoints(),
      {.http_port = 1, .database = "postgresql://db/shop", .database_is_external = true}));
  write("http = 81\n");
  EXPECT_THAT(load(), HasSubstr("the previous run used an external database"));
  EXPECT_EQ(load({{"database", Values{kPrivateDatabase}}}), "");
}

TEST(EditConfig, KeepsCommentsAndUnchangedLines) {
  const auto edited = edit_config(
      "# Ours.\ntls=true # audit\nallow-origin = [\n 'https://a.example',\n]\nhttp = 81\n\n"
      "# Busy.\n[orchestrator]\nqueue = 99\n",
      {{"tls", Values{"true"}},
       {"allow-origin", Values{}},
       {"http", std::nullopt},
       {"listen", Values{"::"}},
       {"orchestrator.checkouts", Values{"7"}},
       {"fraud.log-level", Values{"debug"}}});
  EXPECT_EQ(
      edited.value(),
      "# Ours.\ntls=true # audit\nallow-origin = []\nlisten = \"::\"\n\n"
      "# Busy.\n[orchestrator]\nqueue = 99\ncheckouts = 7\n\n[fraud]\nlog-level = \"debug\"\n");
}

TEST(EditConfig, InlineTableKeepsItsOtherValues) {
  const auto edited = edit_config("orchestrator = {queue = 99, checkouts = 7}\n",
                                  {{"orchestrator.queue", Values{"50"}}});
  EXPECT_EQ(parse_config(edited.value()).value(),
            (Settings{{"orchestrator.checkouts", {"7"}}, {"orchestrator.queue", {"50"}}}));
}

TEST(ServiceSettings, SecretIsPassedInEnvironmentAndNotAsArgument) {
  SubprocessSpec child;
  forward_settings({{"payment.log-level", {"debug"}},
                    {"payment.sandbox-database", {"postgresql://u:secret@db"}},
                    {"fraud.log-level", {"error"}}},
                   "payment", child);
  EXPECT_THAT(child.argv, ElementsAre("--log-level=debug"));
  EXPECT_THAT(child.environment,
              ElementsAre("BOOKSTORE_SANDBOX_DATABASE=postgresql://u:secret@db"));
}

TEST(ExposureWarnings, OnlyNonLoopbackAddressIsReported) {
  for (const char* host : {"localhost", "127.0.0.2", "::1"})
    EXPECT_THAT(exposure_warnings({.listen_host = host}), IsEmpty()) << host;
  for (const char* host : {"0.0.0.0", "::", "10.1.0.7"})
    EXPECT_THAT(exposure_warnings({.listen_host = host}), ElementsAre(HasSubstr("plain HTTP")));
}

}  // namespace
}  // namespace bookstore::platform
