#include "payment/resolution/correction.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::payment {

Correction plan_correction(const CapturedPayment& captured) {
  Correction correction;
  int64_t earlier_corrections = 0, returned_otherwise_minor = 0;
  for (const ProviderRefund& refund : captured.refunds) {
    const bool corrective = is_correction(refund.attempt_id);
    earlier_corrections += corrective ? 1 : 0;
    if (refund.status == ProviderRefundStatus::kFailed) continue;
    (corrective ? correction.refunded_minor : returned_otherwise_minor) += refund.amount.minor;
  }
  for (const ProviderDispute& dispute : captured.disputes) {
    if (dispute.status == DisputeStatus::kLost) returned_otherwise_minor += dispute.amount.minor;
  }
  if (captured.sold) {
    correction.written_off_minor =
        std::max<int64_t>(captured.total_minor - captured.captured_minor, 0);
  }
  // The other refunds of a sold order are taken from its total (docs/protocol.md B1, B4).
  const int64_t owed_minor = captured.captured_minor - correction.refunded_minor -
                             (captured.sold ? captured.total_minor : returned_otherwise_minor);
  if (owed_minor <= 0) return correction;
  correction.refunded_minor += owed_minor;
  correction.refund = {captured.payment,
                       absl::StrCat(captured.payment.order_id, std::string(kCorrectionMarker),
                                    earlier_corrections + 1, ":", owed_minor),
                       owed_minor};
  return correction;
}

}  // namespace bookstore::payment
