#include "payment/refunds/refund_steps.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "payment/resolution/correction.h"

namespace bookstore::payment {
namespace {

bool is_refund_identifier(const std::string& id) {
  return !id.empty() && id.size() <= 255 && std::ranges::all_of(id, absl::ascii_isgraph);
}

bool is_live(const RefundAttempt& attempt) {
  return !attempt.replaced && attempt.status != AttemptStatus::kFailed;
}

// Returns true if the provider has or may have a refund for the attempt.
bool has_started(const RefundAttempt& attempt) {
  return attempt.first_sent_ms || !attempt.provider_refund_id.empty() ||
         !attempt.assigned_refund_id.empty();
}

void fail_attempt(RefundAttempt& attempt, std::string failure) {
  attempt.status = AttemptStatus::kFailed;
  attempt.failure = std::move(failure);
}

// A failed attempt keeps its refund, because an outdated list may still show that as succeeded.
bool is_matched(const ProviderRefund& refund, const RefundAttempts& attempts) {
  return std::ranges::any_of(attempts, [&](const RefundAttempt& attempt) {
    return attempt.provider_refund_id == refund.id &&
           (!attempt.replaced || attempt.status == AttemptStatus::kFailed);
  });
}

// Sets the attempt's `provider_refund_id` if `refund` belongs to it.
void try_to_match(const ProviderRefund& refund, const RefundAttempts& attempts,
                  RefundAttempt& attempt) {
  const bool assigned = !attempt.assigned_refund_id.empty();
  if (assigned ? refund.id != attempt.assigned_refund_id : refund.attempt_id != attempt.attempt_id)
    return;
  if (refund.amount.minor == attempt.amount_minor && !is_matched(refund, attempts)) {
    attempt.provider_refund_id = refund.id;
  } else if (assigned) {
    fail_attempt(attempt, "assignment_invalid");
  }
}

void advance_to(const ProviderRefund& refund, RefundAttempt& attempt) {
  if (refund.status == ProviderRefundStatus::kFailed) return fail_attempt(attempt, refund.failure);
  const bool succeeded = refund.status == ProviderRefundStatus::kSucceeded;
  attempt.status =
      std::max(attempt.status, succeeded ? AttemptStatus::kSucceeded : AttemptStatus::kPending);
}

bool has_dispute(const ProviderRefunds& provider, DisputeStatus status) {
  return std::ranges::count(provider.disputes, status, &ProviderDispute::status) > 0;
}

int64_t lost_disputes_minor(const ProviderRefunds& provider) {
  int64_t sum_minor = 0;
  for (const ProviderDispute& dispute : provider.disputes) {
    if (dispute.status == DisputeStatus::kLost) sum_minor += dispute.amount.minor;
  }
  return sum_minor;
}

bool is_waiting(const RefundAttempt& attempt, const RefundTask& task) {
  return !attempt.replaced && attempt.status == AttemptStatus::kRequested &&
         attempt.assigned_refund_id.empty() &&
         std::ranges::count(task.requested, attempt.attempt_id, &RefundAttempt::attempt_id) > 0;
}

// Ends the sending of attempts whose money a lost dispute may have returned (B5).
void stop_waiting_attempts(const RefundTask& task, RefundAttempts& attempts) {
  for (RefundAttempt& attempt : attempts) {
    if (!is_waiting(attempt, task)) continue;
    if (has_started(attempt)) {
      attempt.status = AttemptStatus::kUnknown;
    } else {
      fail_attempt(attempt, "disputed");
    }
  }
}

// Ends the attempts that can never be sent.
void stop_unsendable(const RefundTask& task, const ProviderRefunds& provider,
                     RefundAttempts& attempts) {
  const int64_t lost_minor = lost_disputes_minor(provider);
  int64_t left_minor = task.captured_minor - lost_minor;
  for (const RefundAttempt& attempt : attempts) {
    if (left_minor >= 0 && is_live(attempt) && has_started(attempt))
      left_minor -= attempt.amount_minor;
  }
  if (lost_minor > task.charged_back_minor || (lost_minor > 0 && left_minor < 0))
    stop_waiting_attempts(task, attempts);
  for (RefundAttempt& attempt : attempts) {
    if (!is_live(attempt) || has_started(attempt)) continue;
    if (provider.provider_changed) {
      fail_attempt(attempt, "provider_changed");
    } else if (attempt.amount_minor > left_minor) {
      fail_attempt(attempt, "exceeds_capture");
    } else {
      left_minor -= attempt.amount_minor;
    }
  }
}

}  // namespace

absl::Status validate_attempts(const RefundAttempts& requested) {
  if (requested.size() > kRefundAttemptsMax)
    return absl::InvalidArgumentError("the order has too many refund attempts");
  std::set<std::string> attempt_ids, refund_ids;
  for (const RefundAttempt& attempt : requested) {
    if (!is_refund_identifier(attempt.attempt_id) || !is_refund_identifier(attempt.refund_id) ||
        !(attempt.assigned_refund_id.empty() || is_refund_identifier(attempt.assigned_refund_id)))
      return absl::InvalidArgumentError("an id must have 1 to 255 visible ASCII characters");
    if (attempt.amount_minor <= 0)
      return absl::InvalidArgumentError("the amount of a refund attempt must be above 0");
    if (!attempt_ids.insert(attempt.attempt_id).second)
      return absl::InvalidArgumentError("a refund attempt is listed twice");
    if (!attempt.replaced && !refund_ids.insert(attempt.refund_id).second)
      return absl::InvalidArgumentError("a refund has two attempts that are not replaced");
  }
  return absl::OkStatus();
}

absl::Status merge_attempts(const RefundAttempts& requested, RefundAttempts& attempts) {
  for (const RefundAttempt& attempt : requested) {
    const auto stored = std::ranges::find(attempts, attempt.attempt_id, &RefundAttempt::attempt_id);
    if (stored == attempts.end()) {
      attempts.push_back(attempt);
      continue;
    }
    if (stored->refund_id != attempt.refund_id || stored->amount_minor != attempt.amount_minor)
      return absl::InvalidArgumentError("a known attempt has another refund or amount");
    stored->replaced |= attempt.replaced;
    if (stored->assigned_refund_id.empty()) stored->assigned_refund_id = attempt.assigned_refund_id;
  }
  return absl::OkStatus();
}

void apply_provider_refunds(const ProviderRefunds& provider, base::WallMs now_ms,
                            RefundAttempts& attempts) {
  for (RefundAttempt& attempt : attempts) {
    for (const ProviderRefund& refund : provider.refunds) {
      if (!is_live(attempt)) break;
      if (attempt.provider_refund_id.empty()) try_to_match(refund, attempts, attempt);
      if (attempt.provider_refund_id == refund.id) advance_to(refund, attempt);
    }
    if (!is_live(attempt) || !attempt.provider_refund_id.empty()) continue;
    if (const auto rejection = provider.rejections.find(attempt.attempt_id);
        rejection != provider.rejections.end()) {
      fail_attempt(attempt, rejection->second.empty() ? "rejected" : rejection->second);
    } else if (attempt.first_sent_ms && now_ms - *attempt.first_sent_ms >= kRefundSendWindowMs) {
      attempt.status = AttemptStatus::kUnknown;
    }
  }
}

std::vector<ProviderRefund> unmatched_refunds(const ProviderRefunds& provider,
                                              const RefundAttempts& attempts) {
  std::vector<ProviderRefund> unmatched;
  for (const ProviderRefund& refund : provider.refunds) {
    if (refund.status != ProviderRefundStatus::kFailed && !is_correction(refund.attempt_id) &&
        !is_matched(refund, attempts))
      unmatched.push_back(refund);
  }
  return unmatched;
}

RefundAttempts choose_attempts_to_send(const RefundTask& task, const ProviderRefunds& provider,
                                       base::WallMs now_ms, RefundAttempts& attempts) {
  stop_unsendable(task, provider, attempts);
  // Repetitions are blocked too: an unmatched refund may be the operator's substitute for one.
  if (provider.provider_changed || has_dispute(provider, DisputeStatus::kOpen) ||
      !unmatched_refunds(provider, attempts).empty())
    return {};
  RefundAttempts chosen;
  for (RefundAttempt& attempt : attempts) {
    if (!is_waiting(attempt, task)) continue;
    if (!attempt.first_sent_ms) attempt.first_sent_ms = now_ms;
    chosen.push_back(attempt);
  }
  return chosen;
}

namespace {

// Sends the attempts and adds the outcomes to `listed`. Returns the last error, if any.
absl::Status send_attempts(RefundProvider& provider, const PaymentReference& payment,
                           const RefundAttempts& attempts, IntentCall call,
                           ProviderRefunds& listed) {
  absl::Status error;
  std::vector<ProviderRefund> created;
  std::map<std::string, std::string> rejections;
  for (const RefundAttempt& attempt : attempts) {
    BOOKSTORE_CRASH_BEFORE(kProviderRefund);
    const auto response =
        provider.create_refund({payment, attempt.attempt_id, attempt.amount_minor}, call);
    BOOKSTORE_CRASH_AFTER(kProviderRefund);
    if (!response.ok()) {
      error = response.status();
    } else if (response->kind == IntentResponse::Kind::kOk) {
      created.push_back(response->refund);
    } else if (response->kind == IntentResponse::Kind::kServerError) {
      error = absl::UnavailableError("the provider returned HTTP status 500");
    } else {
      rejections[attempt.attempt_id] = response->code;
    }
  }
  // Since the first lists, an earlier request of a rejected attempt may have taken effect, or a
  // dispute may have been opened.
  if (!rejections.empty()) {
    auto refunds = provider.list_refunds(payment, call);
    auto disputes = refunds.ok() ? provider.list_disputes(payment, call) : refunds.status();
    if (disputes.ok()) {
      listed = {*std::move(refunds), *std::move(disputes), std::move(rejections)};
    } else {
      error = disputes.status();
    }
  }
  for (const ProviderRefund& refund : created) {
    if (std::ranges::count(listed.refunds, refund.id, &ProviderRefund::id) == 0)
      listed.refunds.push_back(refund);
  }
  return error;
}

}  // namespace

absl::StatusOr<RefundState> run_refund_sync(RefundProvider* provider, const RefundTask& task,
                                            const AttemptTransaction& transact, IntentCall call) {
  ProviderRefunds listed{.provider_changed = provider == nullptr};
  if (provider != nullptr) {
    BOOKSTORE_ASSIGN_OR_RETURN(listed.refunds, provider->list_refunds(task.payment, call));
    // Listed second, so that a refund that a dispute has failed is never reported without it.
    BOOKSTORE_ASSIGN_OR_RETURN(listed.disputes, provider->list_disputes(task.payment, call));
  }
  RefundState state;
  RefundAttempts chosen;
  const auto begin = [&](base::WallMs now_ms, RefundAttempts& attempts) {
    BOOKSTORE_RETURN_IF_ERROR(merge_attempts(task.requested, attempts));
    apply_provider_refunds(listed, now_ms, attempts);
    chosen = choose_attempts_to_send(task, listed, now_ms, attempts);
    state.attempts = attempts;
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(transact(begin));
  if (provider != nullptr && !chosen.empty()) {
    state.send_error = send_attempts(*provider, task.payment, chosen, call, listed);
    BOOKSTORE_RETURN_IF_ERROR(transact([&](base::WallMs now_ms, RefundAttempts& attempts) {
      apply_provider_refunds(listed, now_ms, attempts);
      stop_unsendable(task, listed, attempts);
      state.attempts = attempts;
      return absl::OkStatus();
    }));
  }
  state.unmatched = unmatched_refunds(listed, state.attempts);
  state.disputes = std::move(listed.disputes);
  return state;
}

}  // namespace bookstore::payment
