#include "cli/audit/provider_ledger.h"

#include "base/status.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kProviderPageTimeoutMs = 10'000;

}  // namespace

absl::Status read_provider_ledger(rpc::Client& payment, const base::Clock& clock,
                                  const std::function<absl::Status(const ProviderPage&)>& on_page) {
  contracts::payment::ListProviderOperationsRequest request;
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const ProviderPage page,
        payment.call_and_wait(contracts::payment::kListProviderOperations, request,
                              {.deadline = base::Deadline::after(clock, kProviderPageTimeoutMs),
                               .idempotent = true}));
    BOOKSTORE_RETURN_IF_ERROR(on_page(page));
    if (page.next_page_token().empty()) return absl::OkStatus();
    request.set_page_token(page.next_page_token());
  }
}

}  // namespace bookstore::cli
