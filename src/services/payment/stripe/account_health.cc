#include "payment/stripe/account_health.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bookstore::payment::stripe {

void AccountHealth::record_response(const std::string& operation, int http_status,
                                    const std::string& error_code) {
  if (http_status / 100 != 2 && http_status / 100 != 4)
    return record_failure(absl::StrCat("Stripe returned HTTP status ", http_status));
  failures_ = 0;
  key_rejected_ = http_status == 401;
  if (http_status == 403) forbidden_operations_.insert(operation);
  if (http_status / 100 == 2) {
    forbidden_operations_.erase(operation);
    bad_requests_.erase(operation);
  }
  if (http_status == 400 && (operation == "create" || operation == "confirm")) {
    BadRequests& bad = bad_requests_[operation];
    bad = {std::min(bad.count + 1, kFailuresMin), error_code.empty() ? "no code" : error_code};
  }
}

void AccountHealth::record_failure(std::string reason) {
  failures_ = std::min(failures_ + 1, kFailuresMin);
  failure_ = std::move(reason);
}

base::HealthIssue AccountHealth::issue() const {
  if (key_rejected_) {
    return {"stripe_key_rejected",
            "Stripe rejects the secret key: it is wrong, expired or revoked; put a valid key into "
            "the file of --stripe-secret-key-file and restart payment"};
  }
  if (failures_ >= kFailuresMin) {
    return failure_.empty() ? base::HealthIssue::not_checked()
                            : base::HealthIssue("stripe_unreachable", failure_);
  }
  for (const auto& [operation, bad] : bad_requests_) {
    if (bad.count < kFailuresMin) continue;
    return {"stripe_payments_failing", absl::StrCat("Stripe refused to ", operation, " the last ",
                                                    kFailuresMin, " payments (", bad.last_code,
                                                    "); check in its Dashboard that the account is "
                                                    "activated, and read the request log there")};
  }
  if (forbidden_operations_.empty()) return {};
  return {"stripe_permission_missing",
          absl::StrCat("Stripe forbids the secret key these operations: ",
                       absl::StrJoin(forbidden_operations_, ", "),
                       "; allow it to write PaymentIntents and Refunds, and to read "
                       "PaymentMethods, Charges and Disputes")};
}

}  // namespace bookstore::payment::stripe
