#include "process/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <fstream>

#include "configuration/option_types.h"
#include "process/command_line.h"

namespace bookstore::process {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Declares one option of each kind.
class OptionsTest : public ::testing::Test {
 protected:
  std::optional<int> parse(std::vector<const char*> arguments) {
    arguments.insert(arguments.begin(), "fraud");
    return parse_command_line(program_, static_cast<int>(arguments.size()), arguments.data());
  }
  std::string parse_error(std::vector<const char*> arguments) {
    ::testing::internal::CaptureStderr();
    EXPECT_EQ(parse(std::move(arguments)), 2);
    return ::testing::internal::GetCapturedStderr();
  }

  Program program_{.name = "fraud",
                   .description = "Scores orders.",
                   .options = Options({
                       {.name = "database",
                        .type = configuration::text("URL"),
                        .default_value = "default",
                        .secret = true},
                       {"config", configuration::kFile},
                       {"threads", configuration::integer(1, 64), "4"},
                       {"loud", configuration::kFlag, "false"},
                       {"listen", configuration::kAddress, "127.0.0.1:7102"},
                       {"executor", configuration::kPeers},
                       {"drain", configuration::duration(0, 60'000), "10s"},
                       {"log-level", configuration::choice("debug|info"), "info"},
                   })};
  Options& options_ = program_.options;
};

TEST_F(OptionsTest, EmptyTextSelectsTheDefault) {
  ASSERT_EQ(parse({"--database", ""}), std::nullopt);
  EXPECT_FALSE(options_.is_set("database"));
}

TEST_F(OptionsTest, FlagTakesAnExplicitValue) {
  ASSERT_EQ(parse({"--loud=false"}), std::nullopt);
  EXPECT_FALSE(options_.flag("loud"));
  EXPECT_THAT(parse_error({"--loud=perhaps"}), HasSubstr("--loud"));
}

TEST_F(OptionsTest, KeepsDefaultsWithoutArguments) {
  EXPECT_EQ(parse({}), std::nullopt);
  EXPECT_EQ(options_.text("database"), "default");
  EXPECT_EQ(options_.duration_ms("drain"), 10'000);
}

TEST_F(OptionsTest, SummaryOmitsSecretsAndDefaults) {
  ASSERT_EQ(parse({"--database", "postgresql://shop:hunter2@db/shop", "--threads=8", "--loud",
                   "--log-level", "info"}),
            std::nullopt);
  EXPECT_EQ(options_.summary(), "--database … --threads=8 --loud=true");
}

TEST_F(OptionsTest, MisplacedStripeKeyIsRejectedAndNotPrinted) {
  EXPECT_THAT(parse_error({"--database", "sk_live_123"}), ::testing::Not(HasSubstr("123")));
}

TEST_F(OptionsTest, ParsesEveryOptionType) {
  EXPECT_EQ(parse({"--database", "postgresql:///x", "--threads=8", "--loud", "--listen", "[::1]:0",
                   "--executor", "a:1,b:2", "--drain", "2s", "--log-level", "debug"}),
            std::nullopt);
  EXPECT_EQ(options_.text("database"), "postgresql:///x");
  EXPECT_EQ(options_.integer("threads"), 8);
  EXPECT_TRUE(options_.flag("loud"));
  EXPECT_EQ(options_.text("listen"), "[::1]:0");
  EXPECT_THAT(options_.list("executor"), ElementsAre("a:1", "b:2"));
  EXPECT_EQ(options_.duration_ms("drain"), 2'000);
  EXPECT_EQ(options_.text("log-level"), "debug");
}

TEST_F(OptionsTest, InvalidValueErrorNamesTheOption) {
  EXPECT_EQ(parse_error({"--listen", "here"}), "fraud: --listen: 'here' is not HOST:PORT\n");
  EXPECT_THAT(parse_error({"--threads", "65"}), HasSubstr("--threads"));
  EXPECT_THAT(parse_error({"--executor", "a:1,b"}), HasSubstr("'b' is not HOST:PORT"));
  EXPECT_THAT(parse_error({"--drain", "2 days"}), HasSubstr("is not a duration"));
  EXPECT_THAT(parse_error({"--drain", "2m"}), HasSubstr("from 0s to 60s"));
  EXPECT_THAT(parse_error({"--log-level", "shout"}), HasSubstr("--log-level"));
  EXPECT_THAT(parse_error({"--unknown"}), HasSubstr("--unknown"));
}

TEST_F(OptionsTest, FlagOverridesFileAndFileOverridesEnvironment) {
  const std::string file = ::testing::TempDir() + "/options_test.toml";
  std::ofstream(file) << "database = \"from-file\"\nthreads = 7\n";
  setenv("BOOKSTORE_DATABASE", "from-environment", 1);
  setenv("BOOKSTORE_LOUD", "true", 1);
  EXPECT_EQ(parse({"--config", file.c_str(), "--threads", "3"}), std::nullopt);
  unsetenv("BOOKSTORE_DATABASE");
  unsetenv("BOOKSTORE_LOUD");
  EXPECT_EQ(options_.text("database"), "from-file");
  EXPECT_EQ(options_.integer("threads"), 3);
  EXPECT_THAT(options_.summary(), HasSubstr("--config=" + file));
  EXPECT_TRUE(options_.flag("loud"));
}

TEST_F(OptionsTest, ConfigVariableSelectsFileWhichMustExist) {
  const std::string file = ::testing::TempDir() + "/options_test_variable.toml";
  std::ofstream(file) << "threads = 7\n";
  setenv("BOOKSTORE_CONFIG", file.c_str(), 1);
  EXPECT_EQ(parse({}), std::nullopt);
  EXPECT_EQ(options_.integer("threads"), 7);
  EXPECT_THAT(options_.summary(), HasSubstr("--config=" + file));
  std::remove(file.c_str());
  EXPECT_EQ(parse({}), 2);
  unsetenv("BOOKSTORE_CONFIG");
}

TEST_F(OptionsTest, RejectsUnknownConfigKey) {
  const std::string file = ::testing::TempDir() + "/options_test_unknown.toml";
  std::ofstream(file) << "databse = \"typo\"\n";
  EXPECT_THAT(parse_error({"--config", file.c_str()}), HasSubstr("databse"));
}

TEST_F(OptionsTest, RejectsMissingConfigFile) {
  EXPECT_THAT(parse_error({"--config", "/nonexistent/x.toml"}), HasSubstr("/nonexistent/x.toml"));
}

TEST_F(OptionsTest, RequiredOptionMustBeGivenAndNotEmpty) {
  options_.declaration("database").required = true;
  EXPECT_EQ(parse_error({}), "fraud: --database is required\n");
  EXPECT_EQ(parse_error({"--database", ""}), "fraud: --database: the value is empty\n");
}

TEST(Duration, ParsesUnitsAndRejectsMalformedInput) {
  EXPECT_EQ(parse_duration("250"), 250);
  EXPECT_EQ(parse_duration("250ms"), 250);
  EXPECT_EQ(parse_duration("2s"), 2'000);
  EXPECT_EQ(parse_duration("3m"), 180'000);
  EXPECT_EQ(parse_duration("1h"), 3'600'000);
  EXPECT_EQ(parse_duration("2d"), 172'800'000);
  for (const char* text : {"", "s", "-1s", "1.5s", "2w", "1 s", "9999999999999", "999999999999d"}) {
    EXPECT_EQ(parse_duration(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace bookstore::process
