#include "cli/common_options.h"

#include <gtest/gtest.h>

#include <CLI/CLI.hpp>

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

}  // namespace
}  // namespace bookstore::cli
