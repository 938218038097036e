#include "outbox/sender.h"

#include "base/status.h"
#include "crash/crash_point.h"
#include "outbox/webhook.h"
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
  // Deferring the e-mail of a damaged order would pause those of all other orders.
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

}  // namespace bookstore::outbox
