#pragma once

#include <array>
#include <atomic>
#include <functional>

#include "base/concurrency/periodic_task.h"
#include "keys/key_ring.h"
#include "outbox/queue.h"
#include "outbox/transport.h"

namespace bookstore::outbox {

// Renders an e-mail from its order, and may use `pool`. Returns NotFound if the order was erased,
// and InvalidArgument if the e-mail can never be rendered. Other errors are retried. The text of an
// error is stored and logged.
using MailComposer = std::function<absl::StatusOr<Mail>(postgres::Pool& pool, const Message&)>;

// What the senders of one process share.
struct SenderContext {
  // Indexed by channel_of().
  struct Counts {
    std::atomic<uint64_t> delivered = 0, failed_attempts = 0, failed = 0;
  };

  postgres::Pool& pool;
  const keys::KeyRing& platform_key;
  SmtpServer smtp;
  MailComposer compose;
  std::array<Counts, kChannels.size()> counts = {};
};

// Sends the messages of one destination, one at a time, on its own thread. It holds no database
// connection while it waits for the destination.
class Sender {
 public:
  // `context` must outlive this object.
  Sender(SenderContext& context, int64_t destination_id);

  // Sends the messages that are due. Thread-safe.
  void wake();
  // Gives a message that is being sent two seconds, and then aborts it. The destructor does the
  // same and waits. Thread-safe.
  void request_stop() { task_.request_stop(); }

 private:
  base::DurationMs run();
  // Returns true if more messages may be due.
  absl::StatusOr<bool> send_batch();
  Attempt send_mail(const Message& message);
  Attempt send_webhook(const Message& message);
  // Renews the lease if necessary. Returns false if the current attempt must be aborted.
  bool may_continue();

  SenderContext& context_;
  const base::Clock& clock_;
  const int64_t destination_id_;
  std::atomic<bool> is_due_ = false;
  // Only the task's thread uses the next five.
  LeasedBatch batch_;
  base::SteadyMs renewed_at_ms_ = 0;
  base::SteadyMs attempt_started_at_ms_ = 0;
  bool aborted_ = false;
  Transport transport_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::outbox
