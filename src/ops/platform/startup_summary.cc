// What `up` prints after Platform::start().
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "backup_state/backup_state.h"
#include "cluster_record/cluster_record.h"
#include "http/public_url.h"
#include "platform/backup/setup.h"
#include "platform/config/settings.h"
#include "platform/os/ports.h"
#include "platform/platform.h"
#include "platform/wait_ready.h"

namespace bookstore::platform {
namespace {

// Describes a closed checkout that needs no operator. Returns "" in every other case.
std::string expected_closure(const ClusterAssessment& cluster, const PlatformOptions& options) {
  if (cluster.closed_code == cluster_record::kDrill)
    return "This shop is a restore drill, so checkout stays closed.";
  if (options.restoring && !cluster.closed_code.empty())
    return "Next, the restored database is compared with the payment provider.";
  return "";
}

}  // namespace

// Returns the problems that start() has tolerated, the most important one last.
std::vector<std::string> Platform::startup_problems() const {
  std::vector<std::string> problems = cluster_.problems;
  if (!expected_closure(cluster_, options_).empty()) problems.pop_back();
  auto issues = failing_checks(endpoints_.orchestrator_metrics_port(), clock_);
  if (issues.contains("breakers")) problems.insert(problems.begin(), issues["breakers"].reason);
  const auto payment = static_cast<uint16_t>(endpoints_.grpc.at("payment") + kMetricsPortOffset);
  if (const base::HealthIssue stripe = failing_checks(payment, clock_)["stripe"]; !stripe.empty())
    problems.push_back("payment cannot use Stripe: " + stripe.reason);
  if (issues["postgresql"].code == "writes_failing")
    problems.push_back(issues["postgresql"].reason);
  if (cluster_.state != ClusterAssessment::State::kClosed &&
      issues["executor"].code == "checkout_closed")
    problems.push_back("checkout is closed: " + issues["executor"].reason);
  return problems;
}

void Platform::print_addresses() {
  const auto print = [this](const char* label, const std::string& text) {
    console_.line(absl::StrFormat("%-12s%s", label, text));
  };
  const auto public_url = http::parse_public_url(options_.public_url);
  const std::string url = endpoints_.http_url() + (public_url.ok() ? public_url->base_path : "");
  const auto link = [&](const char* path) {
    return terminal::colourise(terminal::Colour::kCyan, url + path, console_.coloured());
  };
  if (has_pages()) {
    print("shop", link("/"));
    print("console", link("/console"));
    print("sign in", "with the token in " + endpoints_.admin_token_file);
    if (options_.fault_injection) print("faults", link("/console/faults"));
  } else {
    print("HTTP API", link("/v1/books"));
  }
  if (public_url.ok()) print("public URL", public_url->text() + "/");
  print("payments", payments_summary_);
  if (!options_.settings.empty())
    print("options", describe_settings(options_.settings) + " (stored in " +
                         state_.config_file().string() + ")");
  print("details", "./bookstore status" +
                       (options_.default_state ? "" : " --state " + state_.path().string()));
}

void Platform::print_summary() {
  print_addresses();
  for (const std::string& warning : exposure_warnings(options_))
    console_.line("WARNING: " + warning);
  if (lacks_backup(options_.settings))
    console_.line(absl::StrCat("WARNING: ", backup_state::kMissingWarning));
  if (options_.multilingual && !multilingual_in_use_) {
    console_.line(
        std::string(
            "WARNING: search uses only the default model, because the multilingual model ") +
        (endpoints_.multilingual_model.empty()
             ? "is not available; run './bookstore up' again to download it, or pass "
               "--multilingual-model DIR"
             : "could not be loaded; './bookstore status' shows the reason"));
  }
  if (const std::string warning = isolation_->warning(); !warning.empty())
    console_.line("WARNING: " + warning);
  if (!backup_warning_.empty()) console_.line("WARNING: " + backup_warning_);
  print_outcome();
}

void Platform::print_outcome() {
  const std::vector<std::string> problems = startup_problems();
  const std::string elapsed = terminal::format_duration(clock_.steady_ms() - started_ms_);
  const std::string closure = expected_closure(cluster_, options_);
  if (problems.empty() && closure.empty()) return console_.line("ready in " + elapsed);
  console_.line("started in " + elapsed + (problems.empty() ? "" : ", but an operator must act:"));
  for (const std::string& problem : problems)
    console_.line(
        terminal::colourise(terminal::Colour::kRed, "WARNING: " + problem, console_.coloured()));
  if (!closure.empty()) console_.line(closure);
}

}  // namespace bookstore::platform
