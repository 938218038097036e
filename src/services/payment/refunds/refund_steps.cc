#include "payment/refunds/refund_steps.h"

#include <algorithm>

#include "base/status.h"
#include "crash/crash_point.h"

namespace bookstore::payment {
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
  // An earlier request of a rejected attempt may have taken effect since the first list.
  if (!rejections.empty()) {
    if (auto refunds = provider.list_refunds(payment, call); refunds.ok()) {
      listed.refunds = *std::move(refunds);
      listed.rejections = std::move(rejections);
    } else {
      error = refunds.status();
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
    BOOKSTORE_ASSIGN_OR_RETURN(listed.disputes, provider->list_disputes(task.payment, call));
    BOOKSTORE_ASSIGN_OR_RETURN(listed.refunds, provider->list_refunds(task.payment, call));
  }
  RefundState state;
  RefundAttempts chosen;
  const auto begin = [&](base::WallMs now_ms, RefundAttempts& attempts) {
    BOOKSTORE_RETURN_IF_ERROR(merge_attempts(task.requested, attempts));
    apply_provider_refunds(listed, now_ms, attempts);
    chosen = choose_attempts_to_send(task.requested, listed, task.captured_minor, now_ms, attempts);
    state.attempts = attempts;
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(transact(begin));
  if (provider != nullptr && !chosen.empty()) {
    state.send_error = send_attempts(*provider, task.payment, chosen, call, listed);
    BOOKSTORE_RETURN_IF_ERROR(transact([&](base::WallMs now_ms, RefundAttempts& attempts) {
      apply_provider_refunds(listed, now_ms, attempts);
      state.attempts = attempts;
      return absl::OkStatus();
    }));
  }
  state.unmatched = unmatched_refunds(listed, state.attempts);
  state.disputes = std::move(listed.disputes);
  return state;
}

}  // namespace bookstore::payment
