#include "orders/routes/retention_worker.h"

#include <utility>

#include "base/status.h"
#include "postgres/decode.h"
#include "telemetry/throttle.h"

namespace bookstore::order_routes {
namespace {

constexpr base::DurationMs kRetentionBatchTimeoutMs = 5'000;
constexpr base::DurationMs kRetentionBacklogPauseMs = 50;
// Deletion cannot be undone, so an operator gets this long to correct the clock.
constexpr base::DurationMs kRetentionJumpPauseMs = 3'600'000;
constexpr base::DurationMs kRetentionLogIntervalMs = 600'000;
constexpr base::DurationMs kRetentionKeptLogIntervalMs = 86'400'000;

// Records the database's time if it is plausible (docs/adr/0103). $1 is this process's time, and $2
// the confirmed date.
constexpr postgres::Statement kAdvanceRetentionClock{R"(
  WITH own AS (SELECT to_timestamp($1::bigint / 1000.0) AS own_at),
  sample AS (
    SELECT coalesce(trusted_at, own_at) AS last_at,
      to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD') AS today,
      now() - own_at NOT BETWEEN '-5 minutes' AND '5 minutes' AS skewed,
      now() - coalesce(trusted_at, own_at) NOT BETWEEN '-7 days' AND '7 days' AS gap
    FROM own LEFT JOIN orders.retention_clock ON true),
  checked AS (SELECT *, gap AND today <> $2::text AS unconfirmed FROM sample),
  stored AS (
    INSERT INTO orders.retention_clock AS clock (trusted_at, gap_at)
    SELECT next_at, CASE WHEN gap THEN next_at END FROM checked,
      LATERAL (SELECT CASE WHEN skewed OR unconfirmed THEN last_at ELSE now() END AS next_at) n
    ON CONFLICT (only_row) DO UPDATE
      SET trusted_at = excluded.trusted_at, gap_at = coalesce(excluded.gap_at, clock.gap_at))
  SELECT skewed, unconfirmed, today, to_char(last_at AT TIME ZONE 'UTC', 'YYYY-MM-DD') AS last_day,
    now() FROM checked)"};

struct ClockSample {
  bool skewed = false, unconfirmed = false;
  std::string today, last_day;
  base::WallMs now_ms = 0;
};
BOOST_DESCRIBE_STRUCT(ClockSample, (), (skewed, unconfirmed, today, last_day, now_ms))
// A period of 0 stands for never.
constexpr postgres::Statement kStoreRetentionPeriod{
    "INSERT INTO orders.retention_period AS p VALUES ($1, nullif($2::bigint, 0)) ON CONFLICT "
    "(rule) "
    "DO UPDATE SET period_ms = excluded.period_ms WHERE p.period_ms IS DISTINCT FROM "
    "excluded.period_ms"};
constexpr postgres::Statement kLongerRetentionPeriod{
    "SELECT period_ms FROM orders.retention_period "
    "WHERE rule = $1 AND (period_ms IS NULL OR period_ms > $2)"};

// Returns "" if `sample`, the row of kAdvanceRetentionClock, is plausible.
std::string describe_clock_problem(const ClockSample& sample) {
  if (sample.skewed)
    return "retention is paused, because the database's clock (on " + sample.today +
           ") is over 5 minutes from the orchestrator's; correct the one that is wrong";
  if (!sample.unconfirmed) return "";
  return "retention is paused, because it last ran on " + sample.last_day +
         " and the date is now " + sample.today +
         "; correct the clock or, if it is right, restart with today's date in "
         "'up --set orchestrator.retention-confirm-date=YYYY-MM-DD'";
}

}  // namespace

RetentionOptions read_retention_options(const process::Options& values) {
  RetentionOptions options{.interval_ms = values.duration_ms("retention-interval"),
                           .confirmed_date = values.text("retention-confirm-date")};
  for (RetentionOptions::Period& period : options.periods) {
    const std::string option = "retain-" + period.name;
    period.is_set = values.is_set(option);
    if (values.text(option) != "never") period.period_ms = values.duration_ms(option);
  }
  return options;
}

RetentionWorker::RetentionWorker(RetentionOptions options, postgres::Pool& pool)
    : options_(std::move(options)), pool_(pool) {
  // A backup before the first run must contain the periods too. Each run repeats this.
  for (const RetentionOptions::Period& period : options_.periods)
    if (period.is_set && !period_in_effect(period).ok()) break;
  check_clock();  // Even a short run with a wrong date must be recorded and reported.
  task_.start({.thread_name = "retention", .initial_delay_ms = options_.interval_ms},
              [this](std::stop_token) { return run_once(); });
}

base::DurationMs RetentionWorker::run_once() {
  if (!check_clock()) return options_.interval_ms;
  bool backlog = false;
  for (size_t i = 0; i < options_.periods.size() && !task_.stop_requested(); ++i) {
    const RetentionOptions::Period& period = options_.periods[i];
    const auto period_ms = period_in_effect(period);
    if (!period_ms.ok()) record_failure(period.name, period_ms.status());
    if (!period_ms.value_or(std::nullopt)) continue;
    const auto applied = apply(period, **period_ms);
    if (!applied.ok()) record_failure(period.name, applied.status());
    if (applied.value_or(0) > 0)
      telemetry::log(telemetry::Level::kInfo, "retention_applied",
                     {{"rule", period.name}, {"count", std::to_string(*applied)}});
    orders_[i] += applied.value_or(0);
    backlog |= applied.value_or(0) == kBatchOrders;
  }
  return backlog ? kRetentionBacklogPauseMs : options_.interval_ms;
}

absl::StatusOr<std::optional<base::DurationMs>> RetentionWorker::period_in_effect(
    const RetentionOptions::Period& period) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto longer,
      pool_.query(period.is_set ? kStoreRetentionPeriod : kLongerRetentionPeriod,
                  {period.name, period.period_ms.value_or(0)},
                  base::Deadline::after(pool_.clock(), kRetentionBatchTimeoutMs)));
  if (longer.empty()) return period.period_ms;
  telemetry::Throttle("retention_period_kept", period.name, kRetentionKeptLogIntervalMs)
      .log(telemetry::Level::kWarning,
           {{"reason",
             "the database records a longer period than the default; to change it, set --retain-" +
                 period.name}});
  return postgres::one<std::optional<base::DurationMs>>(longer);
}

absl::StatusOr<size_t> RetentionWorker::apply(const RetentionOptions::Period& period,
                                              base::DurationMs period_ms) {
  const base::Deadline deadline = base::Deadline::after(pool_.clock(), kRetentionBatchTimeoutMs);
  if (const auto* rule = std::get_if<outbox::RetentionRule>(&period.rule))
    return outbox::apply_retention(pool_, *rule, period_ms, kBatchOrders, deadline);
  return orders::apply_retention(
      pool_, {std::get<orders::RetentionRule>(period.rule), period_ms, kBatchOrders}, deadline);
}

bool RetentionWorker::check_clock() {
  const base::Clock& clock = pool_.clock();
  const auto sample = postgres::one<ClockSample>(
      pool_.query(kAdvanceRetentionClock, {clock.wall_ms(), options_.confirmed_date},
                  base::Deadline::after(clock, kRetentionBatchTimeoutMs)));
  if (!sample.ok()) {
    record_failure("clock", sample.status());
    return false;
  }
  const std::string problem = describe_clock_problem(*sample);
  {
    const std::lock_guard lock(mutex_);
    pause_reason_ = problem;
  }
  const base::DurationMs since_jump_ms =
      clock_jump_guard_.time_since_jump_ms(sample->now_ms, clock.steady_ms());
  if (problem.empty() && since_jump_ms >= kRetentionJumpPauseMs) return true;
  telemetry::Throttle("retention_paused", "", kRetentionLogIntervalMs)
      .log(telemetry::Level::kWarning,
           {{"reason", problem.empty() ? "the database clock jumped forward" : problem}});
  return false;
}

std::string RetentionWorker::pause_reason() const {
  const std::lock_guard lock(mutex_);
  return pause_reason_;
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
  metrics.export_gauge("bookstore_retention_paused",
                       "1 while retention is paused because the date may be wrong.", {},
                       [this] { return pause_reason().empty() ? 0.0 : 1.0; });
  metrics.export_counter("bookstore_retention_failures_total", "Retention batches that failed.", {},
                         [this] { return failures_.load(); });
}

}  // namespace bookstore::order_routes
