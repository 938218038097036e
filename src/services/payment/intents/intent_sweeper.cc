#include "payment/intents/intent_sweeper.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "payment/intents/intent_steps.h"
#include "postgres/decode.h"
#include "telemetry/throttle.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(IntentSweeper::Backlog, (),
                      (open_holds, unreleased, oldest_unreleased_seconds, foreign_captures,
                       foreign_capture_order))

namespace {

constexpr base::DurationMs kIntentSweepTimeoutMs = 10'000;
constexpr base::DurationMs kSweepLogWindowMs = 10'000;
constexpr int64_t kUnreleasedWarningSeconds = 300;

// When the order of the row `p` ended unsold, or NULL. This is one primary key lookup per row,
// which needs that key's collation. A join, or a condition on the state, could scan all orders.
constexpr char kPaymentEndedAt[] = R"(
  (SELECT CASE WHEN o.state IN ('rejected', 'canceled', 'failed') THEN updated_at END
   FROM orders.published_order_states o WHERE o.order_id = p.order_id COLLATE "default") )";

// Selects candidates; begin_sweep() decides. A time beyond the longest back-off means that the
// clock was set back.
constexpr postgres::JoinedStatement kClaimDueRows{
    "WITH due AS MATERIALIZED (SELECT order_id FROM payment.participant p"
    "  WHERE unfinished AND p.state IN ('preparing', 'prepared', 'aborting')"
    "    AND provider IN ($1, 'sandbox')"
    "    AND (sweep_after IS NULL OR sweep_after <= now()"
    "         OR sweep_after > now() + 2 * $2::float8 * interval '1 millisecond')"
    "    AND",
    kPaymentEndedAt,
    "IS NOT NULL"
    "    AND (SELECT $4::text IS NULL OR $4::text = payment.database_instance())"
    "  ORDER BY sweep_tries, order_id LIMIT $3 FOR UPDATE SKIP LOCKED) "
    "UPDATE payment.participant SET sweep_tries = least(sweep_tries + 1, 1000), sweep_after = now()"
    "  + least(2000 * 2 ^ least(sweep_tries, 20), $2::float8) * interval '1 millisecond' "
    "WHERE order_id = ANY (ARRAY(SELECT order_id FROM due)) RETURNING order_id"};
constexpr postgres::JoinedStatement kReadBacklog{
    "WITH open AS MATERIALIZED (SELECT order_id, p.state,", kPaymentEndedAt,
    "AS ended_at,"
    "    CASE WHEN p.state <> 'preparing' THEN ARRAY(SELECT CASE WHEN outcome = 'unknown'"
    "      THEN reason ELSE step || ' ' || outcome END"
    "      FROM payment.ledger l WHERE l.order_id = p.order_id COLLATE \"default\") END AS facts"
    "  FROM payment.participant p WHERE unfinished) "
    "SELECT count(*) FILTER (WHERE state <> 'capture_declined'"
    "    AND 'authorise approved' = ANY (facts)) AS open_holds,"
    "  count(ended_at) AS unreleased,"
    "  greatest(extract(epoch FROM now() - min(ended_at)), 0)::bigint AS oldest_unreleased_seconds,"
    "  count(*) FILTER (WHERE $1 = ANY (facts)) AS foreign_captures,"
    "  coalesce(min(order_id) FILTER (WHERE $1 = ANY (facts)), '') AS foreign_capture_order "
    "FROM open"};
// Authorise fails a `preparing` row of another provider, so its order ends and the row is swept.
constexpr postgres::JoinedStatement kOtherProviders{
    "SELECT provider, count(*) AS payments, min(order_id) AS order_id FROM payment.participant p "
    "WHERE unfinished AND provider <> $1"
    "  AND NOT (provider = 'sandbox' AND (state IN ('preparing', 'aborting')"
    "    OR (state = 'prepared' AND",
    kPaymentEndedAt,
    "IS NOT NULL))) "
    "GROUP BY provider ORDER BY provider LIMIT 1"};

struct OtherProvider {
  std::string provider, order_id;
  int64_t payments = 0;
};
BOOST_DESCRIBE_STRUCT(OtherProvider, (), (provider, order_id, payments))

}  // namespace

IntentSweeper::IntentSweeper(postgres::Pool& pool, IntentSettlements& intents, Config config)
    : pool_(pool),
      config_(config),
      provider_(intents.configured().name()),
      payments_(pool, intents,
                {.pending_after_ms = config.wait_ms,
                 .provider_threads = config.rows_max,
                 .provider_queue = config.rows_max,
                 .ledger_check = config.ledger_check}) {
  task_.start({.initial_delay_ms = config.interval_ms}, [this](std::stop_token) {
    const absl::Status status = sweep(base::Deadline::after(pool_.clock(), kIntentSweepTimeoutMs));
    if (!status.ok()) {
      telemetry::Throttle("intent_sweep_failed", "", kSweepLogWindowMs)
          .log(telemetry::Level::kWarning, {{"error", base::describe(status)}});
    }
    return config_.interval_ms;
  });
}

absl::Status IntentSweeper::sweep(base::Deadline deadline) {
  absl::Status status = sweep_due_rows(deadline);
  status.Update(read_backlog(deadline));
  return status;
}

// Stops after half of the time, so that a long backlog does not end in a timeout.
absl::Status IntentSweeper::sweep_due_rows(base::Deadline deadline) {
  const base::Clock& clock = pool_.clock();
  const auto last_claim = base::Deadline::after(clock, deadline.remaining_ms(clock) / 2);
  std::optional<std::string> instance;
  if (config_.ledger_check != nullptr) instance = config_.ledger_check->passed_instance();
  while (!task_.stop_requested() && !last_claim.passed(clock)) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                               pool_.query(kClaimDueRows,
                                           {selling::name_of(provider_), kSettlementBackoffMaxMs,
                                            config_.rows_max, instance},
                                           deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto order_ids, postgres::all<std::string>(rows));
    if (!order_ids.empty()) BOOKSTORE_RETURN_IF_ERROR(payments_.sweep(order_ids, deadline));
    if (order_ids.size() < config_.rows_max) break;
  }
  return absl::OkStatus();
}

absl::Status IntentSweeper::read_backlog(base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(Backlog current, postgres::one<Backlog>(pool_.query(
                                                  kReadBacklog, {kForeignCapture}, deadline)));
  const std::lock_guard lock(mutex_);
  backlog_ = std::move(current);
  return absl::OkStatus();
}

IntentSweeper::Backlog IntentSweeper::backlog() const {
  const std::lock_guard lock(mutex_);
  return backlog_;
}

base::HealthIssue IntentSweeper::issue() const {
  const Backlog open = backlog();
  if (open.foreign_captures > 0) {
    return {kForeignCapture,
            absl::StrCat("payments that were captured outside the shop: ", open.foreign_captures,
                         ", such as that of ", open.foreign_capture_order,
                         "; run 'bookstore orders resolve' for each")};
  }
  if (open.oldest_unreleased_seconds < kUnreleasedWarningSeconds) return {};
  return {"hold_not_released",
          absl::StrCat("payments of unsold orders that the provider has not canceled: ",
                       open.unreleased, ", the oldest for ", open.oldest_unreleased_seconds,
                       " s; see the log event provider_timed_out")};
}

void IntentSweeper::export_metrics(telemetry::Registry& metrics) const {
  const auto add = [&](const std::string& name, const std::string& help, int64_t Backlog::*field) {
    metrics.export_gauge(name, help, {},
                         [this, field] { return static_cast<double>(backlog().*field); });
  };
  add("bookstore_payment_open_holds", "PaymentIntents that hold an amount on a card",
      &Backlog::open_holds);
  add("bookstore_payment_unreleased_intents",
      "PaymentIntents of unsold orders that the provider has not canceled yet",
      &Backlog::unreleased);
  add("bookstore_payment_oldest_unreleased_seconds",
      "Time since the oldest unsold order with an open PaymentIntent ended",
      &Backlog::oldest_unreleased_seconds);
  add("bookstore_payment_foreign_captures",
      "Payments that were captured outside the shop and are not fully refunded",
      &Backlog::foreign_captures);
}

absl::Status check_provider_switch(postgres::Pool& pool, selling::PaymentProvider provider,
                                   base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool.query(kOtherProviders, {selling::name_of(provider)}, deadline));
  if (rows.empty()) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto other, postgres::one<OtherProvider>(rows));
  return absl::FailedPreconditionError(absl::StrCat(
      "cannot use the payment provider ", std::string(selling::name_of(provider)), ": ",
      other.provider, " has unfinished payments (", other.payments, ", such as that of ",
      other.order_id,
      "); start the shop with the previous --payment-provider and keys, decide or abort those "
      "orders ('bookstore orders'), and then switch"));
}

}  // namespace bookstore::payment
