#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/secret.h"
#include "process/options.h"
#include "selling/payment_provider.h"

namespace bookstore::orchestrator {

// The orchestrator's options that select the payment provider.
struct PaymentOptions {
  selling::PaymentProvider provider = selling::PaymentProvider::kSandbox;
  std::string stripe_publishable_key;
  // The signing secrets of the webhook. Null disables the route.
  std::shared_ptr<const std::vector<crypto::Secret>> stripe_webhook_secrets;
};

// Also reads the signing secrets. Returns an error, which never quotes a key, if the options
// contradict each other or the file is unusable.
absl::StatusOr<PaymentOptions> read_payment_options(const process::Options& values);

}  // namespace bookstore::orchestrator
