#include "fulfilment/provider_state.h"

#include <algorithm>

#include "base/backoff.h"
#include "fulfilment/balance.h"

namespace bookstore::fulfilment {
namespace {

constexpr base::Backoff kSyncRetryBackoff{.initial_ms = 1'000, .max_ms = 60'000};
// Polling replaces webhooks that are lost or not configured.
constexpr base::Backoff kSyncPollBackoff{.initial_ms = 1'000, .max_ms = 3'600'000};

}  // namespace

ProviderChanges compare_with_provider(const Record& record, const ProviderState& state) {
  ProviderChanges changes;
  for (const Refund& refund : record.refunds) {
    if (refund.attempts.empty()) continue;
    const auto newest =
        std::ranges::find(state.attempts, refund.attempts.back().id, &AttemptState::attempt_id);
    if (newest == state.attempts.end() || newest->status <= refund.status) continue;
    Refund& changed = changes.refunds.emplace_back(refund);
    changed.status = newest->status;
    changed.failure = newest->status == RefundStatus::kFailed ? newest->failure : "";
  }
  if (!std::ranges::is_permutation(record.unmatched_refunds, state.unmatched))
    changes.unmatched = state.unmatched;
  for (const Dispute& dispute : state.disputes) {
    const auto known = std::ranges::find(record.disputes, dispute.id, &Dispute::id);
    if (known == record.disputes.end() ||
        (dispute.status != known->status && dispute.status != DisputeStatus::kOpen &&
         known->status != DisputeStatus::kWon))
      changes.disputes.push_back(dispute);
  }
  return changes;
}

std::optional<base::DurationMs> next_sync_delay_ms(const Record& record, int64_t tries) {
  if (record.order.state != orders::State::kCompleted) {
    if (orders::terminal(record.order.state)) return std::nullopt;
    return kSyncPollBackoff.delay_ms(tries);
  }
  const auto has_refund = [&](RefundStatus status) {
    return std::ranges::count(record.refunds, status, &Refund::status) > 0;
  };
  const bool blocked = !record.unmatched_refunds.empty() || balance_of(record).disputed;
  if (has_refund(RefundStatus::kRequested) && !blocked) return sync_retry_delay_ms(tries);
  if (has_refund(RefundStatus::kRequested) || has_refund(RefundStatus::kUnknown) ||
      has_refund(RefundStatus::kPending) || !record.unmatched_refunds.empty() ||
      std::ranges::count(record.disputes, DisputeStatus::kOpen, &Dispute::status) > 0)
    return kSyncPollBackoff.delay_ms(tries);
  return std::nullopt;
}

base::DurationMs sync_retry_delay_ms(int64_t tries) {
  return kSyncRetryBackoff.delay_ms(tries);
}

}  // namespace bookstore::fulfilment
