#include <cstdio>

#include "base/file.h"
#include "causality/shiviz.h"
#include "cli/commands.h"
#include "failure_policy/policy_file.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

int check_shiviz_file(const std::filesystem::path& file) {
  const auto text = base::read_file(file);
  if (!text.ok()) return terminal::fail(text.status());
  const causality::ShivizLog log = causality::read_shiviz(*text);
  size_t events = 0, commented = 0;
  for (const auto& execution : log.executions) {
    events += execution.events.size();
    commented += execution.comments.empty() ? 0 : 1;
  }
  for (const std::string& problem : log.errors) {
    std::fprintf(stderr, "%s: %s\n", file.c_str(), problem.c_str());
  }
  std::printf("%zu executions, %zu events, %zu with a comment: %s\n", log.executions.size(), events,
              commented, log.errors.empty() ? "valid" : "INVALID");
  return log.errors.empty() ? kExitSuccess : kExitCheckFailed;
}

int check_policy_file(const std::filesystem::path& file) {
  const auto policy = failure_policy::read_failure_policy(file);
  if (!policy.ok()) return terminal::fail(policy.status());
  std::printf("failure policy '%s' is valid\n", policy->name.c_str());
  return 0;
}

}  // namespace

void add_check(CommandLine& line) {
  auto& file = line.make<std::filesystem::path>();
  CLI::App* const check = line.add("check");
  CLI::App* const policy = line.add(check, "policy", "Validate a failure policy file", kNoOptions,
                                    [&](Shop&) { return check_policy_file(file); });
  policy->add_option("file", file, "policy in the format of data/failure_policy.json")
      ->required()
      ->type_name("FILE");
  policy->footer("Does not apply the policy. For an invalid file, the exit code is 1.");
  CLI::App* const shiviz =
      line.add(check, "shiviz", "Validate the format and causality of a ShiViz log", kNoOptions,
               [&](Shop&) { return check_shiviz_file(file); });
  shiviz->add_option("file", file, "output of GET /v1/orders/{id}/timeline?format=shiviz")
      ->required()
      ->type_name("FILE");
  shiviz->footer(
      "Checks that each clock is strict JSON and includes its own host, that each host counts\n"
      "1, 2, 3, …, that clocks refer only to events in the log, and that labels are unique.\n"
      "Unlike ShiViz, also checks that each clock covers the clocks of the events it refers to.");
  check->footer("See also './bookstore check tokenizer --help', which is a separate program.");
}

}  // namespace bookstore::cli
