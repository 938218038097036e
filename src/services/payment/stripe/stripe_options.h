#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "payment/stripe/stripe_config.h"
#include "process/options.h"

namespace bookstore::payment::stripe {

// Reads the secret key that the payment service's options name. Returns nullopt if the provider is
// the sandbox, and an error, which never quotes a key, if the options or the file are unusable.
absl::StatusOr<std::optional<Config>> read_config(const process::Options& options);

}  // namespace bookstore::payment::stripe
