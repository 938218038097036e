#include "cli/audit/provider_ledger.h"

#include <algorithm>

#include "base/status.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kProviderPageTimeoutMs = 10'000;

}  // namespace

absl::Status read_provider_ledger(rpc::Client& payment, const base::Clock& clock,
                                  const std::function<absl::Status(const ProviderPage&)>& on_page,
                                  const std::string& first_order_id) {
  contracts::payment::ListProviderOperationsRequest request;
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const ProviderPage page,
        payment.call_and_wait(contracts::payment::kListProviderOperations, request,
                              {.deadline = base::Deadline::after(clock, kProviderPageTimeoutMs),
                               .idempotent = true}));
    BOOKSTORE_RETURN_IF_ERROR(on_page(page));
    if (page.next_page_token().empty()) return absl::OkStatus();
    // The sandbox's token is the last key, which starts with the order id. Stripe lists only recent
    // payments.
    request.set_page_token(page.provider() == "sandbox"
                               ? std::max(page.next_page_token(), first_order_id)
                               : page.next_page_token());
  }
}

}  // namespace bookstore::cli
