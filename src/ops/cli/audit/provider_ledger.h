#pragma once

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "contracts/methods.h"
#include "rpc/client.h"

namespace bookstore::cli {

using ProviderPage = contracts::payment::ListProviderOperationsReply;

// Reads the payment provider's ledger through the payment service and calls `on_page` for each
// page, at least once. Each page has its own deadline. The pages are not one snapshot, but they
// contain every operation since the pages' `since_ms` that existed before the call. Returns the
// first error of payment or of `on_page`. The pages may omit orders before `first_order_id`.
absl::Status read_provider_ledger(rpc::Client& payment, const base::Clock& clock,
                                  const std::function<absl::Status(const ProviderPage&)>& on_page,
                                  const std::string& first_order_id = "");

}  // namespace bookstore::cli
