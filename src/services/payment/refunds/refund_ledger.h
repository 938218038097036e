#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "payment/provider.h"
#include "payment/refunds/refund_provider.h"

// Refunds and disputes as entries of the provider's own ledger.
namespace bookstore::payment {

inline constexpr std::string_view kRefundKind = "refund";

// Returns the entry of ProviderLedger that `refund` stands for. Its key is ORDER:refund:ID, and its
// outcome is open (pending), approved (succeeded) or declined (failed).
ProviderOperation operation_of(const ProviderRefund& refund, const PaymentReference& payment);

// Returns open, won or lost.
std::string_view name_of(DisputeStatus status);

struct DisputePage {
  struct Entry {
    std::string order_id;
    ProviderDispute dispute;
  };
  std::vector<Entry> disputes;
  std::string next_page_token;  // Empty on the last page.
};

// Lists the recent disputes of all orders. Blocks. Implementations must be thread-safe.
class DisputeLedger {
 public:
  virtual ~DisputeLedger() = default;

  // `page_token` is empty for the first page. A page before the last one may be empty.
  virtual absl::StatusOr<DisputePage> list_recent_disputes(const std::string& page_token,
                                                           base::Deadline deadline) = 0;
};

}  // namespace bookstore::payment
