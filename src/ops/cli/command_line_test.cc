#include "cli/command_line.h"

#include <gtest/gtest.h>

#include <cstdlib>

namespace bookstore::cli {
namespace {

// Runs a command that has the option --rate and exits with 7.
int run_with_option(const char* option) {
  CLI::App app;
  double rate = 0;
  int exit_code = 0;
  app.add_option("--rate", rate)->check(real_range(0.1, 10));
  app.callback([&] { exit_code = 7; });
  const char* const argv[] = {"program", option};
  return run_command_line(app, 2, argv, exit_code);
}

TEST(CommandLine, ValidOptionReturnsExitCodeOfCommand) {
  EXPECT_EQ(run_with_option("--rate=0.1"), 7);
  EXPECT_EQ(run_with_option("--rate=10"), 7);
  EXPECT_EQ(run_with_option("--help"), 0);
}

TEST(CommandLine, InvalidOptionReturns64) {
  for (const char* option :
       {"--rate=nan", "--rate=-NAN", "--rate=inf", "--rate=0", "--rate=x", "--speed"})
    EXPECT_EQ(run_with_option(option), 64) << option;
}

struct ParsedOptions {
  int exit_code = 0;
  ShopOptions shop;
  base::DurationMs wait_ms = -1;
};

ParsedOptions parse_options(std::vector<const char*> argv) {
  ParsedOptions parsed;
  CommandLine line;
  CLI::App* const command = line.add("import", kUsesDatabase | kOrUrl, [&](Shop& shop) {
    parsed.shop = static_cast<const ShopOptions&>(shop);
    return kExitSuccess;
  });
  add_duration(*command, "--wait", parsed.wait_ms, "");
  argv.insert(argv.begin(), {"bookstore", "import"});
  parsed.exit_code = line.run(static_cast<int>(argv.size()), argv.data());
  return parsed;
}

TEST(CommandLine, DurationHasAUnitOrIsInSeconds) {
  EXPECT_EQ(parse_options({"--wait", "5m"}).wait_ms, 300'000);
  EXPECT_EQ(parse_options({"--wait", "250ms"}).wait_ms, 250);
  EXPECT_EQ(parse_options({"--wait", "60"}).wait_ms, 60'000);
  EXPECT_EQ(parse_options({"--wait", "0"}).wait_ms, 0);
  for (const char* invalid : {"-1", "1.5s", "2d", "m", "99999999999999999999"})
    EXPECT_EQ(parse_options({"--wait", invalid}).exit_code, kExitUsage) << invalid;
}

TEST(CommandLine, UrlMayHaveTlsAPathOrAnIpv6Address) {
  for (const char* url : {"https://[::1]", "http://[::1]:81/shop", "https://localhost/a/b",
                          "http://localhost.example"})
    EXPECT_EQ(parse_options({"--url", url}).shop.url, url);
  EXPECT_EQ(parse_options({"--url", "localhost:81/"}).shop.url, "http://127.0.0.1:81");
  for (const char* invalid : {"ftp://x", "https://a:b@x", "http://x:0", "http://x/?q"})
    EXPECT_EQ(parse_options({"--url", invalid}).exit_code, kExitUsage) << invalid;
}

TEST(CommandLine, DatabaseVariablePrecedesUrlVariableButNotUrlOption) {
  setenv("BOOKSTORE_URL", "https://a", 1);
  EXPECT_EQ(parse_options({}).shop.url, "https://a");
  EXPECT_EQ(parse_options({"--state", "var"}).shop.url, "");
  setenv("BOOKSTORE_DATABASE", "dbname=a", 1);
  EXPECT_EQ(parse_options({}).shop.url, "");
  EXPECT_EQ(parse_options({"--url", "https://b"}).shop.url, "https://b");
  EXPECT_EQ(parse_options({"--url", "https://b", "--database", "dbname=b"}).exit_code, kExitUsage);
  EXPECT_EQ(parse_options({"--token-file", "t"}).shop.url, "https://a");
  unsetenv("BOOKSTORE_URL");
  unsetenv("BOOKSTORE_DATABASE");
}

TEST(CommandLine, OptionThatWouldBeIgnoredIsRefused) {
  EXPECT_EQ(parse_options({"--token-file", "t"}).exit_code, kExitUsage);
  EXPECT_EQ(parse_options({"--token-file", "t", "--database", "dbname=a"}).exit_code, kExitUsage);
  EXPECT_EQ(parse_options({"--state", "var", "--url", "https://a"}).exit_code, kExitUsage);
  for (const char* name : {"--state", "--database", "--url"})
    EXPECT_EQ(parse_options({name, ""}).exit_code, kExitUsage) << name;
}

}  // namespace
}  // namespace bookstore::cli
