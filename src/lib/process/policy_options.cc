#include "process/policy_options.h"

#include <cstdio>
#include <utility>

#include "base/file.h"
#include "base/status.h"
#include "resilience/policy_file.h"
#include "telemetry/log.h"

namespace bookstore::process {
namespace {

void complain(const absl::Status& status) {
  auto& in_force = resilience::PolicyInForce::of_process();
  const std::string why = base::str(status.message());
  in_force.refuse(why);
  telemetry::log(telemetry::Level::kError, "failure_policy_rejected",
                 {{"reason", why}, {"active_policy", in_force.now()->name}});
}

// Replaces the copy atomically. On failure removes the old copy, which may be more permissive.
void keep_copy(const resilience::FailurePolicy& policy, const std::string& copy) {
  if (base::write_file(copy, json::write(resilience::to_json(policy))).ok()) return;
  std::remove(copy.c_str());
  telemetry::log(telemetry::Level::kWarning, "failure_policy_copy_failed", {{"file", copy}});
}

}  // namespace

void PolicyOptions::declare(Options& options) {
  options.text("failure-policy", &file_,
               "Failure policy file (see data/failure_policy.json); reloaded when it changes",
               /*required=*/false);
  options.text("failure-policy-copy", &copy_,
               "Copy of the last valid policy; used at startup if --failure-policy is invalid",
               /*required=*/false);
}

absl::Status PolicyOptions::settle() {
  auto& in_force = resilience::PolicyInForce::of_process();
  if (file_.empty()) {
    in_force.use(resilience::built_in_failure_policy());
    return absl::OkStatus();
  }
  // Starts the watch before reading, so that a change right after the read is not missed.
  watch_.emplace(std::vector<std::filesystem::path>{file_}, [this] { read_again(); });
  if (auto policy = resilience::read_failure_policy(file_); policy.ok()) {
    take(*std::move(policy));
  } else {
    auto last_good = resilience::read_failure_policy(copy_);
    if (!last_good.ok()) return policy.status();
    in_force.use(*std::move(last_good));
    complain(policy.status());
  }
  return absl::OkStatus();
}

void PolicyOptions::report_to(Readiness& readiness, telemetry::Registry& metrics) {
  const auto& in_force = resilience::PolicyInForce::of_process();
  readiness.remark("failure policy", [&in_force] {
    const std::string why = in_force.complaint();
    return why.empty()
               ? why
               : why + "; the last valid policy stays active, but 'up' will fail with this file";
  });
  metrics.export_level("bookstore_failure_policy_invalid", "1 if the failure policy file is invalid, else 0.",
                       {}, [&in_force] { return in_force.complaint().empty() ? 0.0 : 1.0; });
  metrics.export_level("bookstore_breakers_forced",
                       "Circuit breakers with an operator override (forced open or observing).",
                       {}, [&in_force] { return static_cast<double>(in_force.forced().size()); });
}

void PolicyOptions::read_again() {
  auto policy = resilience::read_failure_policy(file_);
  if (!policy.ok()) return complain(policy.status());
  telemetry::log(telemetry::Level::kInfo, "failure_policy_reloaded", {{"name", policy->name}});
  take(*std::move(policy));
}

void PolicyOptions::take(resilience::FailurePolicy policy) {
  if (!copy_.empty()) keep_copy(policy, copy_);
  resilience::PolicyInForce::of_process().use(std::move(policy));
}

}  // namespace bookstore::process
