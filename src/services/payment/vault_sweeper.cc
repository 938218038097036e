#include "payment/vault_sweeper.h"

#include "base/status.h"
#include "crash/crash_point.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(VaultSweeper::SweepResult, (), (ended, unreferenced))

namespace {

constexpr base::DurationMs kSweepTimeoutMs = 10'000;

// SKIP LOCKED leaves a row that a Tokenise retry has locked for the next sweep. An order in the
// state `received` does not reference its card yet, so the card is kept regardless of its age;
// otherwise a forward clock jump could delete it. LIMIT 1 forces one index lookup per card; a join
// could scan all orders.
constexpr postgres::Statement kSweep{
    "WITH expired AS ("
    "  SELECT v.order_id, v.token, o.state IS NOT NULL"
    "    AND o.state IN ('rejected', 'completed', 'failed', 'canceled') AS ended"
    "  FROM payment.vault v LEFT JOIN LATERAL (SELECT state, card_token"
    "    FROM orders.published_order_states WHERE order_id = v.order_id LIMIT 1) o ON true"
    "  WHERE o.state IN ('rejected', 'completed', 'failed', 'canceled')"
    "     OR (v.created_at < now() - $1 * interval '1 millisecond'"
    "         AND o.state IS DISTINCT FROM 'received'"
    "         AND o.card_token IS DISTINCT FROM v.token)"
    "  LIMIT $2 FOR UPDATE OF v SKIP LOCKED), "
    "deleted AS (DELETE FROM payment.vault"
    "  WHERE order_id = ANY (ARRAY(SELECT order_id FROM expired))"
    "  AND token = ANY (ARRAY(SELECT token FROM expired))) "
    "SELECT count(*) FILTER (WHERE ended) AS ended, "
    "count(*) FILTER (WHERE NOT ended) AS unreferenced FROM expired"};

telemetry::Counter& removed_cards(telemetry::Registry& metrics, const char* reason) {
  return metrics.counter("bookstore_payment_vault_removed_total", "Cards deleted from the vault",
                         {{"reason", reason}});
}

}  // namespace

VaultSweeper::VaultSweeper(postgres::Pool& pool, Config config, telemetry::Registry& metrics)
    : pool_(pool),
      config_(config),
      ended_(removed_cards(metrics, "order_ended")),
      unreferenced_(removed_cards(metrics, "unreferenced")),
      failures_(metrics.counter("bookstore_payment_vault_sweep_failures_total",
                                "Vault sweeps that failed with a database error")) {
  task_.start({.initial_delay_ms = config.interval_ms},
              [this](std::stop_token) { return scheduled_sweep(); });
}

void VaultSweeper::payment_ended() {
  task_.wake(config_.wake_delay_ms);
}

absl::StatusOr<VaultSweeper::SweepResult> VaultSweeper::sweep(base::Deadline deadline) {
  SweepResult all;
  for (;;) {
    BOOKSTORE_CRASH_BEFORE(kVaultSweep);
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool_.query(kSweep, {static_cast<double>(config_.unreferenced_ttl_ms), config_.rows_max},
                    deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto deleted, postgres::one<SweepResult>(rows));
    const auto [ended, unreferenced] = deleted;
    if (ended > 0) BOOKSTORE_CRASH_AFTER(kVaultSweep);
    all.ended += ended;
    all.unreferenced += unreferenced;
    ended_.increment(ended);
    unreferenced_.increment(unreferenced);
    if (std::cmp_less(ended + unreferenced, config_.rows_max) || task_.stop_requested()) return all;
  }
}

// Returns the delay until the next sweep. The interval is measured from start to start.
base::DurationMs VaultSweeper::scheduled_sweep() {
  const base::Clock& clock = pool_.clock();
  const base::SteadyMs next_ms = clock.steady_ms() + config_.interval_ms;
  if (const auto swept = sweep(base::Deadline::after(clock, kSweepTimeoutMs)); !swept.ok()) {
    failures_.increment();
    telemetry::log(telemetry::Level::kWarning, "vault_sweep_failed",
                   {{"error", base::describe(swept.status())}});
  }
  return next_ms - clock.steady_ms();
}

}  // namespace bookstore::payment
