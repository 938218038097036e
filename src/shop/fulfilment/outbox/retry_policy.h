#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/backoff.h"
#include "outbox/message.h"

// Decides what follows an attempt to send a message. All functions are pure and thread-safe.
namespace bookstore::outbox {

inline constexpr base::DurationMs kRetryBudgetMs = 3 * 86'400'000;
// After a failed attempt the whole destination is paused. An outage therefore causes one request
// per minute for any backlog, and delivery resumes within a minute of its end.
inline constexpr base::Backoff kDestinationPause{.initial_ms = 1'000, .max_ms = 60'000};
inline constexpr base::Backoff kMessageBackoff{.initial_ms = 5'000, .max_ms = 3'600'000};

enum class Verdict : uint8_t {
  kDelivered,
  kKept,         // No SMTP server is configured.
  kDropped,      // The order was erased. The message is deleted.
  kRejected,     // The message can never be delivered.
  kDeferred,     // The failure may be specific to this message, and may end.
  kUnreachable,  // The failure affects all messages of the destination.
};

struct Attempt {
  Verdict verdict = Verdict::kDelivered;
  std::string error = {};  // Contains no address and no text from the other server.

  bool pauses_destination() const {
    return verdict == Verdict::kDeferred || verdict == Verdict::kUnreachable;
  }
};

Verdict verdict_of_http_status(int64_t status);
// `reply` is the code of a failed SMTP command. `is_for_message` is true for RCPT and for the end
// of the data; a failure of any other command indicates a wrong configuration or an outage.
Verdict verdict_of_smtp_reply(int64_t reply, bool is_for_message);

struct NextState {
  std::string_view status;        // One of kMessageStatuses.
  base::DurationMs delay_ms = 0;  // Until the next attempt, if the status is `pending`.
};
// `message` has the values from before the attempt.
NextState next_state(const Message& message, Verdict verdict);

}  // namespace bookstore::outbox
