#include "cli/operators/record_command.h"

#include <pwd.h>
#include <unistd.h>

#include <cstdio>

#include "base/random.h"
#include "base/status.h"
#include "checkout/api/card_number.h"
#include "operators/audit_log.h"

namespace bookstore::cli {

void record_command(const std::string& database, const std::string& action,
                    const std::string& target, bool succeeded) {
  constexpr base::DurationMs kTimeoutMs = 3'000;
  const base::SystemClock clock;
  const operators::AuditEntry entry{
      .id = static_cast<int64_t>(base::SystemRandom().next() >> 1),
      .at_ms = clock.wall_ms(),
      .actor = command_actor(),
      .action = action,
      .target = checkout::contains_card_number(target) ? "[card number]" : target,
      .result = succeeded ? "ok" : "failed"};
  postgres::Pool pool({database, 1}, clock);
  const absl::Status status =
      database.empty() ? absl::FailedPreconditionError("--database was not given")
                       : operators::append_audit_entries(pool, {&entry, 1},
                                                         base::Deadline::after(clock, kTimeoutMs));
  if (status.ok()) return;
  std::fprintf(stderr, "warning: not recorded in the audit log: %s %s %s %s (%s)\n",
               entry.actor.c_str(), action.c_str(), entry.target.c_str(), entry.result.c_str(),
               base::str(status.message()).c_str());
}

// Uses the user id, because the caller controls $USER.
std::string command_actor() {
  const passwd* const user = getpwuid(getuid());
  return "user:" + (user != nullptr ? std::string(user->pw_name) : std::to_string(getuid()));
}

}  // namespace bookstore::cli
