#include "orchestrator/retention_worker.h"

#include <utility>

#include "base/status.h"
#include "process/options.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

// Longer than any request, lease or Submit (docs/protocol.md S3) that could still refer to an
// order. It also rejects a number without a unit, which would be read as milliseconds.
constexpr base::DurationMs kRetentionMinMs = 3'600'000;
constexpr base::DurationMs kRetentionMaxMs = kRetentionMinMs * 24 * 36'500;
constexpr base::DurationMs kRetentionBatchTimeoutMs = 5'000;
constexpr base::DurationMs kRetentionBacklogPauseMs = 50;
// Deletion cannot be undone, so an operator gets this long to correct the clock.
constexpr base::DurationMs kRetentionJumpPauseMs = 3'600'000;
constexpr base::DurationMs kRetentionLogIntervalMs = 600'000;
constexpr base::DurationMs kRetentionKeptLogIntervalMs = 86'400'000;

constexpr postgres::Statement kRetentionNow{
    "SELECT (extract(epoch FROM now()) * 1000)::bigint AS now_ms"};
// A period of 0 stands for never.
constexpr postgres::Statement kStoreRetentionPeriod{
    "INSERT INTO orders.retention_period AS p VALUES ($1, nullif($2::bigint, 0)) ON CONFLICT "
    "(rule) "
    "DO UPDATE SET period_ms = excluded.period_ms WHERE p.period_ms IS DISTINCT FROM "
    "excluded.period_ms"};
constexpr postgres::Statement kLongerRetentionPeriod{
    "SELECT period_ms FROM orders.retention_period "
    "WHERE rule = $1 AND (period_ms IS NULL OR period_ms > $2)"};

}  // namespace

void RetentionOptions::declare(process::Process& process) {
  for (Period& period : periods)
    process.option("retain-" + period.name, &period.text,
                   period.help + ", or 'never' (default: " + period.default_text +
                       ", or a longer period that was set before)");
  process.duration("retention-interval", &interval_ms,
                   "Interval at which the retention periods are applied", 100, 3'600'000);
}

absl::Status RetentionOptions::finalize() {
  for (Period& period : periods) {
    period.period_ms =
        process::parse_duration(period.text.empty() ? period.default_text : period.text);
    if (period.text == "never") continue;
    if (period.period_ms >= kRetentionMinMs && period.period_ms <= kRetentionMaxMs) continue;
    return absl::InvalidArgumentError("--retain-" + period.name + ": '" + period.text +
                                      "' is not valid; use a duration from 1h to 36500d, such as "
                                      "12h or 30d, or 'never'");
  }
  return absl::OkStatus();
}

RetentionWorker::RetentionWorker(RetentionOptions options, postgres::Pool& pool,
                                 std::string route_scope)
    : options_(std::move(options)), pool_(pool), route_scope_(std::move(route_scope)) {
  // A backup before the first run must contain the periods too. Each run repeats this.
  for (const RetentionOptions::Period& period : options_.periods)
    if (!period.text.empty() && !period_in_effect(period).ok()) break;
  task_.start({.thread_name = "retention", .initial_delay_ms = options_.interval_ms},
              [this](std::stop_token) { return run_once(); });
}

base::DurationMs RetentionWorker::run_once() {
  const absl::StatusOr<bool> jumped = clock_has_jumped();
  if (!jumped.ok()) record_failure("clock", jumped.status());
  if (jumped.value_or(true)) return options_.interval_ms;
  bool backlog = false;
  for (size_t i = 0; i < options_.periods.size() && !task_.stop_requested(); ++i) {
    const RetentionOptions::Period& period = options_.periods[i];
    const auto period_ms = period_in_effect(period);
    if (!period_ms.ok()) record_failure(period.name, period_ms.status());
    if (!period_ms.value_or(std::nullopt)) continue;
    const auto applied = apply(period, **period_ms);
    if (!applied.ok()) record_failure(period.name, applied.status());
    orders_[i] += applied.value_or(0);
    backlog |= applied.value_or(0) == kBatchOrders;
  }
  return backlog ? kRetentionBacklogPauseMs : options_.interval_ms;
}

absl::StatusOr<std::optional<base::DurationMs>> RetentionWorker::period_in_effect(
    const RetentionOptions::Period& period) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto longer,
      pool_.query(period.text.empty() ? kLongerRetentionPeriod : kStoreRetentionPeriod,
                  {period.name, period.period_ms.value_or(0)},
                  base::Deadline::after(pool_.clock(), kRetentionBatchTimeoutMs)));
  if (longer.empty()) return period.period_ms;
  telemetry::Throttle("retention_period_kept", period.name, kRetentionKeptLogIntervalMs)
      .log(telemetry::Level::kWarning,
           {{"reason",
             "the database records a longer period than the default; to change it, set --retain-" +
                 period.name}});
  return longer[0].maybe_int64("period_ms");
}

absl::StatusOr<size_t> RetentionWorker::apply(const RetentionOptions::Period& period,
                                              base::DurationMs period_ms) {
  const base::Deadline deadline = base::Deadline::after(pool_.clock(), kRetentionBatchTimeoutMs);
  if (const auto* rule = std::get_if<outbox::RetentionRule>(&period.rule))
    return outbox::apply_retention(pool_, *rule, period_ms, kBatchOrders, deadline);
  return orders::apply_retention(
      pool_, {std::get<orders::RetentionRule>(period.rule), period_ms, kBatchOrders}, route_scope_,
      deadline);
}

absl::StatusOr<bool> RetentionWorker::clock_has_jumped() {
  const base::Clock& clock = pool_.clock();
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto now,
      pool_.query(kRetentionNow, {}, base::Deadline::after(clock, kRetentionBatchTimeoutMs)));
  const base::DurationMs since_jump_ms =
      clock_jump_guard_.time_since_jump_ms(now[0].int64("now_ms"), clock.steady_ms());
  if (since_jump_ms >= kRetentionJumpPauseMs) return false;
  telemetry::Throttle("retention_paused", "", kRetentionLogIntervalMs)
      .log(telemetry::Level::kWarning, {{"reason", "the database clock jumped forward"}});
  return true;
}

void RetentionWorker::record_failure(const std::string& step, const absl::Status& status) {
  ++failures_;
  telemetry::Throttle("retention_failed", step, kRetentionLogIntervalMs)
      .log(telemetry::Level::kWarning, {{"step", step}, {"reason", base::describe(status)}});
}

void RetentionWorker::export_metrics(telemetry::Registry& metrics) const {
  for (size_t i = 0; i < options_.periods.size(); ++i) {
    metrics.export_counter("bookstore_retention_orders_total",
                           "Orders, changes or messages to which a retention rule was applied.",
                           {{"rule", options_.periods[i].name}},
                           [this, i] { return orders_[i].load(); });
  }
  metrics.export_counter("bookstore_retention_failures_total", "Retention batches that failed.", {},
                         [this] { return failures_.load(); });
}

}  // namespace bookstore::orchestrator
