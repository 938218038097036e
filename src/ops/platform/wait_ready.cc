#include "platform/wait_ready.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "http/client.h"
#include "json/json.h"

namespace bookstore::platform {
namespace {

// Processes do not signal readiness, so they are polled at this interval.
constexpr base::DurationMs kReadinessPollMs = 25;
// Time for the server of a killed supervisor to begin its shutdown. It receives its parent-death
// signal immediately.
constexpr base::DurationMs kPreviousServerGraceMs = 3'000;
constexpr base::DurationMs kRecoveryReportMs = 2'000;
constexpr base::DurationMs kSilentStartMs = 10'000;
constexpr base::DurationMs kReadyzTimeoutMs = 1'000;

absl::StatusOr<http::Response> fetch_readyz(uint16_t port, const base::Clock& clock) {
  http::Client client("127.0.0.1", port, clock);
  return client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kReadyzTimeoutMs));
}

FailingChecks parse_failing_checks(const std::string& readyz_body) {
  FailingChecks issues;
  const auto report = json::parse(readyz_body);
  const json::Value* const checks =
      report.ok() && report->is_object() ? report->get_object().if_contains("checks") : nullptr;
  if (checks == nullptr) return issues;
  for (const json::Value& check : checks->as_array()) {
    if (!check.as_object().contains("code")) continue;
    const auto text = [&](const char* field) { return std::string(check.at(field).as_string()); };
    issues[text("name")] = {text("code"), text("reason")};
  }
  return issues;
}

// Returns the message of a log line with which PostgreSQL reports that a recovery advances, or "".
std::string recovery_step(const std::string& line) {
  const size_t start = std::min(line.find("restored log file"), line.find("redo in progress"));
  return start == std::string::npos ? "" : line.substr(start);
}

// Waits until the supervisor starts PostgreSQL, which it defers while another server is running on
// the same data.
absl::Status wait_for_previous_server(const EmbeddedPostgres& database,
                                      const Supervisor& supervisor, StopSignal& stop,
                                      const base::Clock& clock, base::Deadline deadline) {
  const base::Deadline grace_deadline = base::Deadline::after(clock, kPreviousServerGraceMs);
  for (;;) {
    const ServiceView view = supervisor.service("postgres");
    if (view.state != ServiceState::kWaiting || view.unexpected_exits > 0) return absl::OkStatus();
    if (grace_deadline.passed(clock)) BOOKSTORE_RETURN_IF_ERROR(database.check_no_other_server());
    if (deadline.passed(clock))
      return absl::DeadlineExceededError(
          "timed out waiting for the previous run's database to stop");
    if (stop.wait_ms(kReadinessPollMs)) return absl::CancelledError("stopped while starting");
  }
}

}  // namespace

FailingChecks failing_checks(uint16_t port, const base::Clock& clock) {
  const auto readyz = fetch_readyz(port, clock);
  return readyz.ok() ? parse_failing_checks(readyz->body) : FailingChecks();
}

bool has_started(uint16_t port, bool known_closed, const base::Clock& clock) {
  const auto readyz = fetch_readyz(port, clock);
  if (!readyz.ok()) return false;
  const FailingChecks issues = parse_failing_checks(readyz->body);
  // Payment is ready without Stripe, but the summary of the start needs that check's result.
  if (issues.contains("stripe") && issues.at("stripe").code == base::HealthIssue::kNotChecked)
    return false;
  if (readyz->status == 200) return true;
  // A service that is still starting has not registered all of its checks.
  if (issues.contains("process")) return false;
  const auto any_has = [&](std::string_view code) {
    return std::ranges::any_of(issues,
                               [&](const auto& check) { return check.second.code == code; });
  };
  // Payment has already passed its own readiness check, which requires everything but the provider.
  const bool provider_unusable =
      issues.contains("payment") && issues.at("payment").code == base::HealthIssue::kFailing;
  return (known_closed || provider_unusable || issues.contains("breakers") ||
          any_has("checkout_closed") || any_has("writes_failing")) &&
         !any_has(base::HealthIssue::kNotChecked);
}

std::string start_failure(const ServiceView& view) {
  return view.unexpected_exits == 0 ? "" : view.name + " did not start " + exit_summary(view);
}

absl::Status wait_for_service(const std::string& service, const std::function<bool()>& ready,
                              const Supervisor& supervisor, const LogCollector& logs,
                              StopSignal& stop, const base::Clock& clock, base::Deadline deadline) {
  for (;;) {
    if (ready()) return absl::OkStatus();
    const ServiceView view = supervisor.service(service);
    if (view.unexpected_exits > 0) return absl::FailedPreconditionError(start_failure(view));
    if (deadline.passed(clock))
      return absl::DeadlineExceededError(
          service + " did not become ready in time; last log line: " + logs.last_line(service));
    if (stop.wait_ms(kReadinessPollMs)) return absl::CancelledError("stopped while starting");
  }
}

absl::Status wait_for_postgres(const EmbeddedPostgres& database, const Supervisor& supervisor,
                               const LogCollector& logs, StopSignal& stop, const base::Clock& clock,
                               base::Deadline deadline, terminal::Console* console) {
  const auto after = [&](base::DurationMs ms) { return base::Deadline::after(clock, ms); };
  BOOKSTORE_RETURN_IF_ERROR(wait_for_previous_server(database, supervisor, stop, clock, deadline));
  std::string step, shown;
  base::Deadline next_report = after(kSilentStartMs);
  const auto accepts = [&] {
    if (std::string now = recovery_step(logs.last_line("postgres")); !now.empty() && now != step) {
      if (std::exchange(step, std::move(now)).empty()) next_report = after(0);
      deadline = after(kCheckpointTimeoutMs);
    }
    const std::string text = step.empty() ? "this can take minutes on a slow disk" : step;
    if (console != nullptr && next_report.passed(clock) && std::exchange(shown, text) != text) {
      console->line("waiting for PostgreSQL's recovery: " + text);
      next_report = after(kRecoveryReportMs);
    }
    const pid_t postmaster = supervisor.service("postgres").pid;
    return postmaster > 0 && database.accepts_connections(postmaster);
  };
  for (;;) {
    const absl::Status ready =
        wait_for_service("postgres", accepts, supervisor, logs, stop, clock, deadline);
    if (!absl::IsDeadlineExceeded(ready) || deadline.passed(clock)) return ready;
  }
}

}  // namespace bookstore::platform
