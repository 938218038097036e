#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "cases.h"
#include "test_platform.h"

namespace bookstore::crash_points {

// A test platform whose processes crash at the points of the armed case. It runs without the
// suggestions and fraud services: neither writes order state, and without a fraud score the
// decision depends only on the amount, which makes it deterministic. Not thread-safe.
class CrashPlatform {
 public:
  CrashPlatform();
  ~CrashPlatform();

  absl::Status start();
  integration::TestPlatform& processes() { return *processes_; }
  // Returns the bearer token for the admin API.
  const std::string& admin_token() const { return admin_token_; }

  // Installs the crash plan of the case, replacing any previous plan.
  void arm(const Case& test_case);
  void disarm();
  // Returns how many crash points of the armed plan have fired.
  size_t fired() const;

  // Returns the total number of process exits of all services so far.
  int exits() const;
  // Waits until every service is ready and the executor has projected and retired all orders. Like
  // the other waits, returns an error after `timeout_ms`.
  absl::Status wait_idle(base::DurationMs timeout_ms);
  // Waits until the vault holds no card of an order in a terminal state.
  absl::Status wait_vault_swept(base::DurationMs timeout_ms);
  // Waits until the orchestrator's /readyz returns 503.
  absl::Status wait_unready(base::DurationMs timeout_ms);

 private:
  void remove_markers();
  absl::StatusOr<int64_t> unretired();

  const std::filesystem::path folder_;
  const std::string admin_token_;
  std::unique_ptr<integration::TestPlatform> processes_;
};

// Returns the names of the services that a CrashPlatform runs.
const std::vector<std::string>& services();

}  // namespace bookstore::crash_points
