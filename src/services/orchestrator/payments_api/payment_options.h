#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "crypto/secret.h"
#include "shop/payment_provider.h"

namespace bookstore::process {
class Process;
}

namespace bookstore::orchestrator {

// The orchestrator's options that select the payment provider. Call declare(), parse the command
// line, then call finalize().
struct PaymentOptions {
  shop::PaymentProvider provider = shop::PaymentProvider::kSandbox;  // Set by finalize().
  std::string stripe_publishable_key;
  // The signing secrets of the webhook, set by finalize(). Null disables the route.
  std::shared_ptr<const std::vector<crypto::Secret>> stripe_webhook_secrets;
  std::string provider_name = "sandbox";  // "sandbox" or "stripe"
  std::string stripe_webhook_secret_file;

  // Registers the options, and makes parsing fail unless check() passes.
  void declare(process::Process& process);
  // Validates the options without reading the file. An error never quotes an option's value.
  absl::Status check() const;
  // Derives `provider` and reads the signing secrets.
  absl::Status finalize();
};

}  // namespace bookstore::orchestrator
