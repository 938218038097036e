#include "payment/refunds/refund_ledger.h"

#include <array>

#include "base/enum_names.h"
#include "payment/calls.h"

namespace bookstore::payment {

ProviderOperation operation_of(const ProviderRefund& refund, const PaymentReference& payment) {
  constexpr std::array kRefundOutcomes = {"open", "approved", "declined"};
  static_assert(std::size(kRefundOutcomes) == base::enumerator_count<ProviderRefundStatus>());
  return {.key = step_key(payment.order_id, kRefundKind) + ":" + refund.id,
          .kind = std::string(kRefundKind),
          .outcome = kRefundOutcomes[static_cast<size_t>(refund.status)],
          .reason = refund.failure,
          .amount = refund.amount,
          .key_hash = "",
          .created_ms = refund.created_ms,
          .intent_id = payment.intent_id,
          .attempt_id = refund.attempt_id};
}

std::string_view name_of(DisputeStatus status) {
  constexpr std::array kDisputeNames = {"open", "inquiry", "won", "lost"};
  static_assert(base::names_match<DisputeStatus>(kDisputeNames));
  return kDisputeNames[static_cast<size_t>(status)];
}

}  // namespace bookstore::payment
