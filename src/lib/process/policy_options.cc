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
  telemetry::log(telemetry::Level::kError, "failure_policy_refused",
                 {{"reason", why}, {"stays", in_force.now()->name}});
}

// In one step. Where that fails there is no copy: an older one might be laxer.
void keep_copy(const resilience::FailurePolicy& policy, const std::string& copy) {
  if (base::write_file(copy, json::write(resilience::to_json(policy))).ok()) return;
  std::remove(copy.c_str());
  telemetry::log(telemetry::Level::kWarning, "failure_policy_not_copied", {{"file", copy}});
}

}  // namespace

void PolicyOptions::declare(Options& options) {
  options.text("failure-policy", &file_,
               "A file like data/failure_policy.json: what to do about services that fail; read "
               "again when it changes",
               /*required=*/false);
  options.text("failure-policy-copy", &copy_,
               "Where the last good policy is kept: a start that finds the file spoiled goes by it",
               /*required=*/false);
}

absl::Status PolicyOptions::settle() {
  auto& in_force = resilience::PolicyInForce::of_process();
  if (file_.empty()) {
    in_force.use(resilience::built_in_failure_policy());
    return absl::OkStatus();
  }
  // First, or a change right after the reading would be missed.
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
               : why + "; the last good one stays in force, but 'up' will not start with this";
  });
  metrics.export_level("bookstore_failure_policy_refused", "1 while the policy's file is no good.",
                       {}, [&in_force] { return in_force.complaint().empty() ? 0.0 : 1.0; });
  metrics.export_level("bookstore_breakers_forced",
                       "Breakers that an operator has forced open or to observe, and not released.",
                       {}, [&in_force] { return static_cast<double>(in_force.forced().size()); });
}

void PolicyOptions::read_again() {
  auto policy = resilience::read_failure_policy(file_);
  if (!policy.ok()) return complain(policy.status());
  telemetry::log(telemetry::Level::kInfo, "failure_policy_taken", {{"name", policy->name}});
  take(*std::move(policy));
}

void PolicyOptions::take(resilience::FailurePolicy policy) {
  if (!copy_.empty()) keep_copy(policy, copy_);
  resilience::PolicyInForce::of_process().use(std::move(policy));
}

}  // namespace bookstore::process
