#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "fulfilment/record.h"

// Compares a record with the payment service's view of its refunds and disputes (docs/protocol.md
// B2 to B5). All functions are pure.
namespace bookstore::fulfilment {

struct AttemptState {
  std::string attempt_id;
  RefundStatus status = RefundStatus::kRequested;  // Never kPaidOutside.
  std::string failure = {};
};

// The reply of Payment.SyncRefunds.
struct ProviderState {
  std::vector<AttemptState> attempts;
  std::vector<UnmatchedRefund> unmatched = {};
  std::vector<Dispute> disputes = {};
};

struct ProviderChanges {
  bool empty() const { return refunds.empty() && !unmatched && disputes.empty(); }

  std::vector<Refund> refunds;                            // With their new status.
  std::optional<std::vector<UnmatchedRefund>> unmatched;  // The whole list, if it differs.
  std::vector<Dispute> disputes;                          // New, or with a new status.
};

// Returns what `state` changes. A refund follows its newest attempt and only moves forward. A
// dispute moves from open to lost to won, and may skip steps.
ProviderChanges compare_with_provider(const Record& record, const ProviderState& state);

// Returns the delay until the order's next sync, or nullopt if there is nothing to wait for.
// `tries` counts the syncs since the last request for one.
std::optional<base::DurationMs> next_sync_delay_ms(const Record& record, int64_t tries);
// Returns the delay after a sync that failed.
base::DurationMs sync_retry_delay_ms(int64_t tries);

}  // namespace bookstore::fulfilment
