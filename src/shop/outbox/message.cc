#include "outbox/message.h"

namespace bookstore::outbox {

Verdict verdict_of_http_status(int64_t status) {
  if (status >= 200 && status < 300) return Verdict::kDelivered;
  if (status == 410) return Verdict::kRejected;
  const bool is_outage = status == 429 || (status >= 502 && status <= 504);
  return is_outage ? Verdict::kUnreachable : Verdict::kDeferred;
}

Verdict verdict_of_smtp_reply(int64_t reply, bool is_for_message) {
  // 530: authentication is required (RFC 4954). A server may close the session with 421 because of
  // one message. If it is shutting down, the next connection fails.
  if (!is_for_message || reply < 400 || reply == 530) return Verdict::kUnreachable;
  return reply >= 500 ? Verdict::kRejected : Verdict::kDeferred;
}

NextState next_state(const Message& message, Verdict verdict) {
  if (verdict == Verdict::kDelivered) return {"delivered"};
  if (verdict == Verdict::kKept) return {"kept"};
  if (verdict == Verdict::kRejected || verdict == Verdict::kDropped ||
      message.queued_ms >= kRetryBudgetMs) {
    return {"failed"};
  }
  return {"pending",
          verdict == Verdict::kDeferred ? kMessageBackoff.delay_ms(message.attempts) : 0};
}

}  // namespace bookstore::outbox
