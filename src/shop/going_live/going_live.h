#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "postgres/pool.h"

// Prepares a database for real payments (docs/protocol.md B12). `up` and the orchestrator call this
// at every start in Stripe's live mode.
namespace bookstore::going_live {

// The values of the options with these names. Each is empty or the default if it is not set.
struct ShopOptions {
  std::string shop_name, public_url, smtp_url;
};

// Returns a message that names the options that a live shop lacks, or "". Pure.
std::string missing_options(const ShopOptions& options);

// Hides the finished trial orders, releases their stock and withdraws the sample books. Returns one
// line for the owner per kind of change. If the shop was never live, and an option is missing or a
// trial order is unfinished, returns FailedPrecondition with all causes and changes nothing.
// Blocks. Idempotent, and may run in several processes at once.
absl::StatusOr<std::vector<std::string>> prepare(postgres::Pool& pool, const ShopOptions& options);

// For a start in any other mode. Returns FailedPrecondition if the shop has sold for real money,
// unless it is a restore drill: test cards would buy real books, and refunds would fail. Blocks.
absl::Status check_trial_mode(postgres::Pool& pool);

}  // namespace bookstore::going_live
