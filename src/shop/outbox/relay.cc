#include "outbox/relay.h"

#include <algorithm>

#include "base/status.h"
#include "crash/crash_point.h"
#include "outbox/change_feed.h"
#include "outbox/rows.h"
#include "outbox/store.h"
#include "outbox/webhook.h"
#include "postgres/listener.h"
#include "telemetry/throttle.h"

namespace bookstore::outbox {
namespace {

constexpr base::DurationMs kSenderQueryTimeoutMs = 3'000;
// No attempt starts later in a batch. This bounds what a crash causes to be sent twice.
constexpr base::DurationMs kSenderBatchMs = 1'000;
constexpr base::DurationMs kSenderIdleConnectionMs = 2'000;
constexpr base::DurationMs kSenderStopGraceMs = 2'000;
constexpr base::DurationMs kSenderLogIntervalMs = 60'000;
constexpr int kSenderNiceness = 10;  // Orders get the CPU first.

}  // namespace

Sender::Sender(SenderContext& context, int64_t destination_id)
    : context_(context),
      clock_(context.pool.clock()),
      destination_id_(destination_id),
      transport_([this] { return may_continue(); }) {
  task_.start({.thread_name = std::string(kChannels[channel_of(destination_id)]),
               .initial_delay_ms = base::PeriodicTask::kNever,
               .niceness = kSenderNiceness},
              [this](std::stop_token) { return run(); });
}

void Sender::wake() {
  is_due_ = true;
  task_.wake();
}

base::DurationMs Sender::run() {
  if (!is_due_.exchange(false)) {
    transport_.close();
    return base::PeriodicTask::kNever;
  }
  const absl::StatusOr<bool> has_more = send_batch();
  if (!has_more.ok()) {
    telemetry::Throttle("outbox_failed", "send", kSenderLogIntervalMs)
        .log(telemetry::Level::kWarning, {{"reason", base::describe(has_more.status())}});
  }
  if (has_more.value_or(false)) wake();
  return kSenderIdleConnectionMs;
}

absl::StatusOr<bool> Sender::send_batch() {
  const auto deadline = [&] { return base::Deadline::after(clock_, kSenderQueryTimeoutMs); };
  renewed_at_ms_ = clock_.steady_ms();
  BOOKSTORE_ASSIGN_OR_RETURN(auto leased, lease_batch(context_.pool, destination_id_, deadline()));
  if (!leased) return false;
  batch_ = *std::move(leased);
  aborted_ = false;
  SenderContext::Counts& counts = context_.counts[channel_of(destination_id_)];
  const base::Deadline batch_end = base::Deadline::after(clock_, kSenderBatchMs);
  std::vector<Attempt> attempts;
  for (const Message& message : batch_.messages) {
    attempt_started_at_ms_ = clock_.steady_ms();
    BOOKSTORE_CRASH_BEFORE(kMessageSend);
    const Attempt attempt =
        destination_id_ == kSmtpDestination ? send_mail(message) : send_webhook(message);
    BOOKSTORE_CRASH_AFTER(kMessageSend);
    if (aborted_ && attempt.verdict != Verdict::kDelivered) break;
    attempts.push_back(attempt);
    if (attempt.verdict == Verdict::kDelivered) ++counts.delivered;
    if (!attempt.error.empty()) {
      ++counts.failed_attempts;
      telemetry::Throttle("delivery_failed", std::to_string(destination_id_), kSenderLogIntervalMs)
          .log(telemetry::Level::kWarning,
               {{"channel", std::string(kChannels[channel_of(destination_id_)])},
                {"message", std::to_string(message.id)},
                {"reason", attempt.error}});
    }
    if (attempt.pauses_destination() || batch_end.passed(clock_) || task_.stop_requested()) break;
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t failed,
                             finish_batch(context_.pool, batch_, attempts, deadline()));
  counts.failed += failed;
  return !attempts.empty() && !attempts.back().pauses_destination() &&
         (attempts.size() < batch_.messages.size() || attempts.size() == kLeaseBatchMessages);
}

Attempt Sender::send_mail(const Message& message) {
  if (context_.smtp.url.empty()) return {Verdict::kKept};
  const absl::StatusOr<Mail> mail = context_.compose(context_.pool, message);
  const absl::StatusOr<std::string> content =
      mail.ok() ? format_mail(*mail, message, clock_.wall_ms()) : mail.status();
  if (content.ok()) return transport_.send_mail(context_.smtp, *mail, *content);
  if (absl::IsNotFound(content.status())) return {Verdict::kDropped};
  const bool is_final =
      absl::IsInvalidArgument(content.status()) || absl::IsDataLoss(content.status());
  return {is_final ? Verdict::kRejected : Verdict::kDeferred,
          base::str(content.status().message())};
}

Attempt Sender::send_webhook(const Message& message) {
  const auto secret = unseal_secret(batch_.destination.secret, *context_.platform_key.current());
  if (!secret) {
    return {Verdict::kUnreachable,
            "the signing secret is damaged, or the platform key lacks the version that protects "
            "it; unless that version can be restored, delete the endpoint and add it again"};
  }
  return transport_.post(batch_.destination.url,
                         webhook_headers(message, *secret, clock_.wall_ms()), message.body);
}

bool Sender::may_continue() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (task_.stop_requested()) {
    aborted_ |= now_ms - attempt_started_at_ms_ >= kSenderStopGraceMs;
  } else if (now_ms - renewed_at_ms_ >= kDestinationLeaseMs / 3) {
    renewed_at_ms_ = now_ms;
    // An attempt continues while the database is unavailable.
    aborted_ |=
        !renew_lease(context_.pool, batch_, base::Deadline::after(clock_, kSenderQueryTimeoutMs))
             .value_or(true);
  }
  return !aborted_;
}

namespace {

constexpr size_t kRelayConnections = 2;
constexpr base::DurationMs kRelayQueryTimeoutMs = 5'000;
constexpr base::DurationMs kRelayIdleMs = 30'000;
constexpr base::DurationMs kRelayRetryMs = 1'000;
constexpr base::DurationMs kRelayKeyCheckMs = 1'000;
// The changes of this period share one transaction.
constexpr base::DurationMs kRelayGatherMs = 500;
constexpr base::DurationMs kRelayLogIntervalMs = 60'000;

}  // namespace

Relay::Relay(const std::string& conninfo, SmtpServer smtp, MailComposer compose,
             const keys::KeyRing& platform_key, const base::Clock& clock,
             std::function<bool()> mails_paid_orders)
    : pool_({conninfo, kRelayConnections}, clock),
      context_{pool_, platform_key, std::move(smtp), std::move(compose)},
      mails_paid_orders_(std::move(mails_paid_orders)) {
  task_.start({.thread_name = "outbox"}, [this](std::stop_token stop) {
    const absl::Status status = listen(stop);
    if (!stop.stop_requested()) {
      telemetry::Throttle("outbox_failed", "dispatch", kRelayLogIntervalMs)
          .log(telemetry::Level::kWarning, {{"reason", base::describe(status)}});
    }
    return kRelayRetryMs;
  });
}

Relay::~Relay() {
  task_.stop();
  for (auto& [id, sender] : senders_) sender.request_stop();
}

base::Deadline Relay::deadline() const {
  return base::Deadline::after(pool_.clock(), kRelayQueryTimeoutMs);
}

absl::Status Relay::listen(const std::stop_token& stop) {
  const base::Clock& clock = pool_.clock();
  const auto newest_version = [&] {
    return context_.platform_key.current()->versions().back().number;
  };
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto listener,
      postgres::Listener::open(pool_.conninfo(), {kOutboxChannel}, clock, deadline()));
  const std::stop_callback interrupt(stop, [&] { listener->interrupt(); });
  while (!stop.stop_requested()) {
    const uint32_t version = newest_version();
    BOOKSTORE_ASSIGN_OR_RETURN(const base::DurationMs delay_ms, run_pass());
    const base::Deadline next_pass = base::Deadline::after(clock, delay_ms);
    // A key rotation causes a pass too, as the old version may be retired seconds later.
    for (bool notified = false;
         !notified && !next_pass.passed(clock) && newest_version() == version;) {
      BOOKSTORE_ASSIGN_OR_RETURN(
          notified,
          listener->wait_for_any(next_pass.at_most(clock, kRelayKeyCheckMs), kRelayGatherMs));
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<QueueState> Relay::refresh_state() {
  BOOKSTORE_ASSIGN_OR_RETURN(QueueState state, read_queue_state(pool_, deadline()));
  const std::lock_guard lock(mutex_);
  state_read_at_ms_ = pool_.clock().steady_ms();
  return state_ = std::move(state);
}

absl::StatusOr<base::DurationMs> Relay::run_pass() {
  BOOKSTORE_ASSIGN_OR_RETURN(QueueState state, refresh_state());
  base::DurationMs delay_ms = kRelayIdleMs;
  if (state.undispatched_ms) {
    BOOKSTORE_ASSIGN_OR_RETURN(const size_t changes,
                               dispatch_changes(pool_, !context_.smtp.url.empty(), deadline(),
                                                mails_paid_orders_ && mails_paid_orders_()));
    if (changes == kDispatchBatchChanges) delay_ms = 0;
    BOOKSTORE_ASSIGN_OR_RETURN(state, refresh_state());
  }
  for (const Backlog& backlog : state.backlogs) {
    const int64_t id = backlog.destination.id;
    BOOKSTORE_RETURN_IF_ERROR(reseal(backlog.destination));
    if (!backlog.due_in_ms) continue;
    const bool is_due = *backlog.due_in_ms == 0;
    if (is_due) senders_.try_emplace(id, context_, id).first->second.wake();
    // A sender notifies when it has finished a batch, unless the database fails.
    delay_ms = std::min(delay_ms, is_due ? kRelayRetryMs : *backlog.due_in_ms);
  }
  std::erase_if(senders_, [&](const auto& sender) {
    return std::ranges::none_of(state.backlogs, [&](const Backlog& backlog) {
      return backlog.destination.id == sender.first;
    });
  });
  return delay_ms;
}

absl::Status Relay::reseal(const Destination& endpoint) {
  const auto key = context_.platform_key.current();
  if (endpoint.secret.key_version >= key->versions().back().number) return absl::OkStatus();
  const auto secret = unseal_secret(endpoint.secret, *key);
  if (!secret) return absl::OkStatus();
  return replace_sealed_secret(pool_, endpoint.id, seal_secret(*secret, *key), deadline());
}

base::HealthIssue Relay::mail_issue() const {
  const std::lock_guard lock(mutex_);
  for (const Backlog& backlog : state_.backlogs) {
    const Destination& destination = backlog.destination;
    if (destination.id == kSmtpDestination && destination.failures > 0 && backlog.oldest_ms)
      return "e-mails are waiting: " + destination.last_error;
  }
  return {};
}

void Relay::export_metrics(telemetry::Registry& metrics) const {
  // Requires mutex_. An age keeps growing while the state cannot be read.
  const auto seconds = [this](const std::optional<base::DurationMs>& age_ms) {
    if (!age_ms) return 0.0;
    return static_cast<double>(*age_ms + pool_.clock().steady_ms() - state_read_at_ms_) / 1'000;
  };
  metrics.export_gauge("bookstore_outbox_undispatched_seconds",
                       "Age of the oldest change that is not in the feed yet.", {},
                       [this, seconds] {
                         const std::lock_guard lock(mutex_);
                         return seconds(state_.undispatched_ms);
                       });
  for (size_t channel = 0; channel < kChannels.size(); ++channel) {
    const telemetry::Labels labels = {{"channel", std::string(kChannels[channel])}};
    metrics.export_gauge("bookstore_outbox_backlog_seconds", "Age of the oldest pending message.",
                         labels, [this, seconds, channel] {
                           const std::lock_guard lock(mutex_);
                           std::optional<base::DurationMs> oldest_ms;
                           for (const Backlog& backlog : state_.backlogs) {
                             if (channel_of(backlog.destination.id) == channel)
                               oldest_ms = std::max(oldest_ms, backlog.oldest_ms);
                           }
                           return seconds(oldest_ms);
                         });
    const auto add = [&](const char* name, const char* help, const std::atomic<uint64_t>& count) {
      metrics.export_counter(name, help, labels, [&count] { return count.load(); });
    };
    const SenderContext::Counts& counts = context_.counts[channel];
    add("bookstore_outbox_delivered_total", "Messages that their destination accepted.",
        counts.delivered);
    add("bookstore_outbox_failed_attempts_total", "Attempts to send a message that failed.",
        counts.failed_attempts);
    add("bookstore_outbox_failed_total", "Messages that failed and are no longer retried.",
        counts.failed);
  }
}

}  // namespace bookstore::outbox
