#pragma once

#include <map>
#include <mutex>
#include <string>

#include "base/health_issue.h"
#include "outbox/sender.h"
#include "telemetry/metrics.h"

namespace bookstore::outbox {

// The message relay of the transactional outbox. One thread dispatches committed changes and wakes
// a Sender for each destination that has due messages. It runs after a notification, and otherwise
// every 30 s. Every orchestrator has a relay, with its own three database connections. Thread-safe.
class Relay {
 public:
  // Starts the thread. `platform_key`, `clock` and everything that `compose` uses must outlive this
  // object.
  Relay(const std::string& conninfo, SmtpServer smtp, MailComposer compose,
        const keys::KeyRing& platform_key, const base::Clock& clock);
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
  mutable std::mutex mutex_;  // Guards the next two.
  QueueState state_;
  base::SteadyMs state_read_at_ms_ = 0;
  std::map<int64_t, Sender> senders_;  // By destination. Only the task's thread uses it.
  base::PeriodicTask task_;
};

}  // namespace bookstore::outbox
