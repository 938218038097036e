#include "process/policy_options.h"

#include <cstdio>
#include <utility>

#include "base/file.h"
#include "base/status.h"
#include "failure_policy/policy_file.h"
#include "telemetry/log.h"

namespace bookstore::process {
namespace {

void report_invalid_policy(const absl::Status& status) {
  auto& active_policy = failure_policy::ActivePolicy::of_process();
  const std::string reason = base::str(status.message());
  active_policy.set_load_error(reason);
  telemetry::log(telemetry::Level::kError, "failure_policy_rejected",
                 {{"reason", reason}, {"active_policy", active_policy.current()->name}});
}

// Replaces the copy atomically. On failure removes the old copy, which may be more permissive.
void save_copy(const failure_policy::FailurePolicy& policy, const std::string& copy) {
  if (base::write_file(copy, json::write(failure_policy::to_json(policy))).ok()) return;
  std::remove(copy.c_str());
  telemetry::log(telemetry::Level::kWarning, "failure_policy_copy_failed", {{"file", copy}});
}

}  // namespace

absl::Status PolicyOptions::apply(const Options& options) {
  file_ = options.text("failure-policy");
  copy_ = options.text("failure-policy-copy");
  auto& active_policy = failure_policy::ActivePolicy::of_process();
  if (file_.empty()) {
    active_policy.use(failure_policy::built_in_failure_policy());
    return absl::OkStatus();
  }
  // Starts the watch before reading, so that a change right after the read is not missed.
  watch_.emplace(std::vector<std::filesystem::path>{file_}, [this] { reload(); });
  if (auto policy = failure_policy::read_failure_policy(file_); policy.ok()) {
    activate(*std::move(policy));
  } else {
    auto last_good = failure_policy::read_failure_policy(copy_);
    if (!last_good.ok()) return policy.status();
    active_policy.use(*std::move(last_good));
    report_invalid_policy(policy.status());
  }
  return absl::OkStatus();
}

void PolicyOptions::add_monitoring(Readiness& readiness, telemetry::Registry& metrics) {
  const auto& active_policy = failure_policy::ActivePolicy::of_process();
  readiness.add_warning("failure policy", [&active_policy] {
    const std::string reason = active_policy.load_error();
    return reason.empty()
               ? reason
               : reason + "; the last valid policy stays active, but 'up' will fail with this file";
  });
  metrics.export_gauge("bookstore_failure_policy_invalid",
                       "1 if the failure policy file is invalid, else 0.", {},
                       [&active_policy] { return active_policy.load_error().empty() ? 0.0 : 1.0; });
  metrics.export_gauge(
      "bookstore_breakers_forced",
      "Circuit breakers with an operator override (forced open or observing).", {},
      [&active_policy] { return static_cast<double>(active_policy.overrides().size()); });
}

void PolicyOptions::reload() {
  auto policy = failure_policy::read_failure_policy(file_);
  if (!policy.ok()) return report_invalid_policy(policy.status());
  telemetry::log(telemetry::Level::kInfo, "failure_policy_reloaded", {{"name", policy->name}});
  activate(*std::move(policy));
}

void PolicyOptions::activate(failure_policy::FailurePolicy policy) {
  if (!copy_.empty()) save_copy(policy, copy_);
  failure_policy::ActivePolicy::of_process().use(std::move(policy));
}

}  // namespace bookstore::process
