#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "payment/stripe/stripe_config.h"
#include "process/process.h"

namespace bookstore::payment::stripe {

// The payment service's options that select and configure Stripe. Call declare(), parse the command
// line, then call load().
struct Options {
  std::string payment_provider = "sandbox";
  std::string secret_key_file;
  std::string api_url = kDefaultApiUrl;
  std::string shop_id = kDefaultShopId;
  int64_t requests_per_second = 0;  // 0 selects the default of the key's mode.

  // Registers the options, and makes parsing fail unless check() passes.
  void declare(process::Process& process);
  // Validates the options without reading the key. An error never quotes an option's value.
  absl::Status check() const;
  // Reads the secret key. Returns nullopt if the provider is the sandbox.
  absl::StatusOr<std::optional<Config>> load() const;
};

}  // namespace bookstore::payment::stripe
