#pragma once

#include <map>
#include <set>
#include <string>

#include "base/health_issue.h"

namespace bookstore::payment::stripe {

// Derives the readiness of the Stripe account from the results of ordinary requests. Not
// thread-safe.
class AccountHealth {
 public:
  // After a success, this many failures in a row are an issue.
  static constexpr int kFailuresMin = 3;

  // Records a response. An HTTP status of 404, 409, 424 or 429 proves only that the key is valid.
  void record_response(const std::string& operation, int http_status,
                       const std::string& error_code = "");
  // Records a request without a usable response.
  void record_failure(std::string reason);

  // The code is stripe_key_rejected, stripe_permission_missing, stripe_payments_failing,
  // stripe_unreachable or not_checked.
  base::HealthIssue issue() const;
  // Returns true if a successful request of any kind would change issue().
  bool needs_probe() const { return key_rejected_ || failures_ >= kFailuresMin; }
  // Returns false if Stripe is known to be unreachable or to reject the key.
  bool usable() const { return !key_rejected_ && (failures_ < kFailuresMin || failure_.empty()); }

 private:
  bool key_rejected_ = false;
  std::set<std::string> forbidden_operations_;  // Those whose last response was 403.
  struct BadRequests {
    int count = 0;
    std::string last_code;
  };
  // The responses with the status 400 since the last success, for `create` and `confirm`.
  std::map<std::string, BadRequests> bad_requests_;
  int failures_ = kFailuresMin;
  std::string failure_;  // Empty until the first failure.
};

}  // namespace bookstore::payment::stripe
