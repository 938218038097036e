#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "platform/config/settings.h"

// The options of `up` for the shop settings, e-mail and the payment provider, which go to the
// orchestrators and to payment. No error quotes a key.
namespace bookstore::platform {

// Validates the options together, and the files that they name, before any service starts. Returns
// a line that describes the provider and the settings, or InvalidArgument.
absl::StatusOr<std::string> check_selling_options(const Settings& settings, base::WallMs now_ms);

// Returns true if the options, which must be valid, select Stripe's live mode.
bool is_live_mode(const Settings& settings);

}  // namespace bookstore::platform
