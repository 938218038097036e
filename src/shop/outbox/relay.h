#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "base/concurrency/periodic_task.h"
#include "base/health_issue.h"
#include "keys/platform_key.h"
#include "outbox/queue.h"
#include "outbox/transport.h"
#include "telemetry/metrics.h"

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

// The message relay of the transactional outbox. One thread dispatches committed changes and wakes
// a Sender for each destination that has due messages. It runs after a notification, and otherwise
// every 30 s. Every orchestrator has a relay, with its own three database connections. Thread-safe.
class Relay {
 public:
  // Starts the thread. `platform_key`, `clock` and everything that `compose` uses must outlive this
  // object. `mails_paid_orders` returns whether the owner wants an e-mail for each paid order.
  Relay(const std::string& conninfo, SmtpServer smtp, MailComposer compose,
        const keys::KeyRing& platform_key, const base::Clock& clock,
        std::function<bool()> mails_paid_orders = nullptr);
  // Aborts messages that are being sent within about three seconds. They remain pending.
  ~Relay();

  // Reports that e-mails are waiting after a failed attempt by any orchestrator.
  base::HealthIssue mail_issue() const;
  // `metrics` must not be rendered after this object is destroyed.
  void export_metrics(telemetry::Registry& metrics) const;

 private:
  // Runs passes until the connection or a pass fails, or a stop is requested.
  absl::Status listen(const std::stop_token& stop);
  // Returns the time until the next pass.
  absl::StatusOr<base::DurationMs> run_pass();
  absl::StatusOr<QueueState> refresh_state();
  // Seals the endpoint's secret again after a key rotation, so that the old version can be retired.
  absl::Status reseal(const Destination& endpoint);
  base::Deadline deadline() const;

  postgres::Pool pool_;
  SenderContext context_;
  const std::function<bool()> mails_paid_orders_;
  mutable std::mutex mutex_;  // Guards the next two.
  QueueState state_;
  base::SteadyMs state_read_at_ms_ = 0;
  std::map<int64_t, Sender> senders_;  // By destination. Only the task's thread uses it.
  base::PeriodicTask task_;
};

}  // namespace bookstore::outbox
