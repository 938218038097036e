#pragma once

#include "absl/status/statusor.h"
#include "cli/shop.h"
#include "json/json.h"

namespace bookstore::cli {

// Runs `reconcile --yes`, or `reconcile --dry-run`. With `shop.as_json`, returns the report instead
// of printing it. Blocks.
absl::StatusOr<json::Object> run_reconcile(Shop& shop, bool dry_run);

}  // namespace bookstore::cli
