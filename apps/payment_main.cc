// Entry point of the payment service: the card vault, and the two-phase commit participant that
// authorises, captures and voids payments at the provider.
#include <optional>

#include "configuration/option_table.h"
#include "payment/drill_guard.h"
#include "payment/intents/authoriser.h"
#include "payment/intents/daily_comparison.h"
#include "payment/intents/intent_sweeper.h"
#include "payment/ledger_check.h"
#include "payment/payments.h"
#include "payment/refunds/refund_service.h"
#include "payment/resolution/resolver.h"
#include "payment/sandbox.h"
#include "payment/service.h"
#include "payment/stripe/stripe_options.h"
#include "payment/stripe/stripe_provider.h"
#include "payment/vault.h"
#include "postgres/health_probe.h"
#include "process/database_options.h"
#include "process/process.h"
#include "rpc/server.h"
#include "telemetry/log.h"

namespace {

using namespace bookstore;

constexpr base::DurationMs kFirstSweepTimeoutMs = 1'000;
constexpr base::DurationMs kStartupTimeoutMs = 10'000;
// Enough for the coordinator's in-flight order batches, plus a few for the vault, the health probe
// and late provider responses. Concurrent card writes share one connection.
constexpr size_t kConnections = 16;
constexpr size_t kSandboxConnections = 8;
// None is held during a provider call, but each of an order's three commits holds one for up to two
// syncs.
constexpr size_t kAuthoriseConnections = 12;
// Stripe limits the reads per month.
constexpr base::DurationMs kStripeComparisonIntervalMs = 3'600'000;

int run(int argc, char** argv) {
  process::Process process(configuration::program_of(configuration::kPayment), argc, argv);
  if (const auto exit_code = process.parse()) return *exit_code;
  const process::Options& options = process.options();
  const auto database = process::configure_database(process);
  if (!database.ok()) return process.fail(database.status());
  auto stripe_config = payment::stripe::read_config(options);
  if (!stripe_config.ok()) return process.fail(stripe_config.status());

  postgres::Pool pool({*database, kConnections}, process.clock());
  if (const auto status = process.start(); !status.ok()) return process.fail(status);
  std::optional<postgres::SharedPool> shared_pool;
  if (!process::wait_for_database(process, postgres::ConnectionShare::kPayment, shared_pool))
    return 0;
  const std::string sandbox_database = options.text("sandbox-database");
  // The sandbox simulates an external provider, so it has its own connections and transactions.
  postgres::Pool sandbox_pool(
      {sandbox_database.empty() ? *database : sandbox_database, kSandboxConnections},
      process.clock());
  postgres::HealthProbe probe(pool, {.trial_write = {"SELECT payment.try_writes()"}});
  payment::DrillGuard drill_guard(pool);
  const payment::ChangePermit permit =
      std::bind_front(&payment::DrillGuard::permit_change, &drill_guard);
  payment::SandboxProvider sandbox(sandbox_pool, process.random(),
                                   options.duration_ms("sandbox-latency"), permit);
  payment::SandboxRefunds sandbox_refunds(sandbox_pool, process.random(), permit);
  payment::Provider* provider = &sandbox;
  payment::ProviderLedger* ledger = &sandbox;
  payment::LedgerCheckConfig check_config;
  std::optional<payment::stripe::StripeProvider> stripe;
  if (*stripe_config) {
    (*stripe_config)->permit = permit;
    provider = &stripe.emplace(std::move(**stripe_config), process.clock(), process.metrics());
    ledger = &*stripe;
    check_config = {.provider_interval_ms = kStripeComparisonIntervalMs,
                    .timeout_ms = kStartupTimeoutMs};
    process.readiness().add_check(
        "stripe", [&stripe] { return stripe->issue(); }, /*required=*/false);
  }
  check_config.intents = provider;
  payment::RefundProvider& refund_provider =
      stripe ? static_cast<payment::RefundProvider&>(*stripe) : sandbox_refunds;
  const auto startup_deadline = [&] {
    return base::Deadline::after(process.clock(), kStartupTimeoutMs);
  };
  const auto check_provider = [&] {
    return payment::check_provider_switch(pool, provider->name(), startup_deadline());
  };
  if (const auto exit_code = process::run_database_step(process, check_provider)) return *exit_code;
  // Only a wrong sandbox schema is fatal. After a mismatch or during a provider outage, the
  // recovery commands still need this process.
  payment::LedgerCheck ledger_check(pool, *ledger, check_config);
  if (const auto status = ledger_check.compare(startup_deadline());
      absl::IsFailedPrecondition(status))
    return process.fail(status);
  payment::Vault vault(pool, *provider, process.random(), "payment");
  payment::VaultSweeper sweeper(pool, {}, process.metrics());
  // The previous process may have exited before its sweep. Otherwise, a process that restarts more
  // often than the sweep interval would never delete a card. The next sweep reports a failure.
  sweeper.sweep(base::Deadline::after(process.clock(), kFirstSweepTimeoutMs)).IgnoreError();
  payment::IntentSettlements settlements(*provider, sandbox, process.clock(), process.random());
  payment::Payments payments(pool, settlements,
                             {.provider_threads = options.size("provider-threads"),
                              .payment_ended = [&sweeper] { sweeper.payment_ended(); },
                              .ledger_check = &ledger_check});
  payment::IntentSweeper intent_sweeper(pool, settlements, {.ledger_check = &ledger_check});
  postgres::Pool authorise_pool({*database, kAuthoriseConnections}, process.clock());
  payment::Authoriser authoriser(authorise_pool, *provider, &ledger_check);
  payment::Refunds refunds(pool, provider->name(), refund_provider, sandbox_refunds,
                           process.metrics());
  payment::Resolver resolver(pool, *provider, refund_provider);
  // An instance without Stripe still responds to most calls, with "pending". Callers therefore
  // learn only from its health status that they should prefer another one.
  const auto can_serve = [&] { return probe.reachable() && (!stripe || stripe->usable()); };
  rpc::Server server(
      {.listen = process.listen(), .threads = options.size("threads"), .can_serve = can_serve},
      process.clock());
  payment::add_service(server, vault, payments, process.metrics());
  payment::add_intent_methods(server, vault, authoriser, process.clock(),
                              {.threads = options.size("provider-threads")});
  payment::add_refund_methods(server, refunds, sandbox_refunds, process.clock());
  payment::add_resolve_method(server, resolver);
  payment::add_recovery_methods(server, *ledger, payments);
  payment::add_metrics(process.metrics(), payments);
  intent_sweeper.export_metrics(process.metrics());
  server.export_metrics(process.metrics());

  process::add_database_checks(process, probe);
  process.readiness().add_check(
      "provider_ledger", [&ledger_check] { return ledger_check.issue(); }, /*required=*/false);
  process.readiness().add_check(
      "holds", [&intent_sweeper] { return intent_sweeper.issue(); }, /*required=*/false);
  std::optional<payment::DailyComparison> comparison;
  if (stripe) {
    comparison.emplace(pool, *stripe, *stripe);
    process.metrics().export_gauge(
        "bookstore_payment_provider_differences", "Differences that the daily comparison found", {},
        [&comparison] { return static_cast<double>(comparison->differences()); });
    process.readiness().add_check(
        "daily_comparison", [&comparison] { return comparison->issue(); }, /*required=*/false);
  }
  const auto port = server.start();
  if (!port.ok()) return process.fail(port.status());
  telemetry::log(telemetry::Level::kInfo, "listening", {{"port", std::to_string(*port)}});
  process.set_ready(true);
  return process.run_until_stopped([&](base::Deadline deadline) { server.shutdown(deadline); });
}

}  // namespace

int main(int argc, char** argv) {
  return run(argc, argv);
}
