#include <algorithm>
#include <atomic>

#include "orchestrator/backends.h"

namespace bookstore::orchestrator {
namespace {

bool is_open(const rpc::BreakerReport& breaker) {
  return breaker.snapshot.state == resilience::CircuitBreaker::State::kOpen ||
         breaker.snapshot.state == resilience::CircuitBreaker::State::kForcedOpen;
}

// Updates the call counters and the open-breaker gauge for one instance name of `client`.
void collect_peer(telemetry::Registry& metrics, const std::string& name,
                  const rpc::Client::Counters& counters,
                  const std::vector<rpc::BreakerReport>& breakers) {
  const auto calls = [&](const std::string& name_suffix, uint64_t rpc::Client::Counters::*count) {
    metrics
        .counter("bookstore_rpc_" + name_suffix + "_total",
                 "Outgoing calls by peer: " + name_suffix + ".", {{"peer", name}})
        .raise_to(counters.*count);
  };
  calls("calls", &rpc::Client::Counters::calls);
  calls("failures", &rpc::Client::Counters::failures);
  calls("retries", &rpc::Client::Counters::retries);
  calls("hedges", &rpc::Client::Counters::hedges);
  calls("rejected_by_breaker", &rpc::Client::Counters::rejected_by_breaker);
  calls("without_order", &rpc::Client::Counters::without_order);
  metrics
      .gauge("bookstore_breakers_open",
             "Traffic classes whose circuit breaker for the peer is open.", {{"peer", name}})
      .set(static_cast<double>(std::ranges::count_if(breakers, [&](const auto& breaker) {
        return breaker.name == name && is_open(breaker);
      })));
}

void export_webhook(telemetry::Registry& metrics, const WebhookCounts& counts) {
  const auto add = [&metrics](const char* result, const std::atomic<uint64_t>& count) {
    metrics.export_counter("bookstore_stripe_webhook_events_total",
                           "Calls of Stripe's webhook by result.", {{"result", result}},
                           [&count] { return count.load(); });
  };
  add("accepted", counts.accepted);
  add("ignored", counts.ignored);
  add("invalid_signature", counts.invalid_signature);
  add("failed", counts.failed);
}

void export_client(telemetry::Registry& metrics, const rpc::Client& client) {
  rpc::export_instances(metrics, client);
  metrics.on_collect([&metrics, &client] {
    const auto names = client.names();
    const auto breakers = client.breakers();
    for (size_t name = 0; name < names.size(); ++name)
      collect_peer(metrics, names[name], client.counters(name), breakers);
  });
}

void export_pool(telemetry::Registry& metrics, const std::string& name,
                 const base::WorkerPool& pool) {
  metrics.export_gauge("bookstore_pool_queued", "Tasks waiting for a thread.", {{"pool", name}},
                       [&pool] { return static_cast<double>(pool.queued()); });
  metrics.export_gauge("bookstore_pool_busy", "Threads running a task.", {{"pool", name}},
                       [&pool] { return static_cast<double>(pool.busy()); });
  metrics.export_counter("bookstore_pool_rejected_total",
                         "Tasks rejected because all threads were busy and the queue was full.",
                         {{"pool", name}}, [&pool] { return pool.rejected(); });
}

void export_runner(telemetry::Registry& metrics, const checkout::Runner& runner) {
  using Counters = checkout::Runner::Counters;
  const auto outcome = [&](const std::string& name, std::atomic<uint64_t> Counters::*count) {
    metrics.export_counter("bookstore_checkouts_total", "Checkouts by outcome.",
                           {{"outcome", name}},
                           [&runner, count] { return (runner.counters().*count).load(); });
  };
  outcome("accepted", &Counters::accepted);
  outcome("in_review", &Counters::in_review);
  outcome("awaiting_payment", &Counters::awaiting_payment);
  outcome("rejected", &Counters::rejected);
  outcome("replayed", &Counters::replayed);
  outcome("refused", &Counters::rejected_early);
  outcome("unavailable", &Counters::unavailable);
  outcome("unknown", &Counters::unknown);
  metrics.export_counter("bookstore_checkouts_started_total", "Checkouts started.", {},
                         [&runner] { return runner.counters().started.load(); });
  metrics.export_counter("bookstore_checkouts_shed_total", "Checkouts rejected by load shedding.",
                         {}, [&runner] { return runner.counters().shed.load(); });
  metrics.export_counter("bookstore_checkouts_over_card_budget_total",
                         "Checkouts rejected because the client had too many unconfirmed cards.",
                         {}, [&runner] { return runner.counters().over_card_budget.load(); });
  metrics.export_counter("bookstore_voucher_codes_unknown_total",
                         "Quotes and checkouts with an unknown voucher code.", {},
                         [&runner] { return runner.voucher_attempts().unknown.load(); });
  metrics.export_counter("bookstore_voucher_tries_limited_total",
                         "Quotes and checkouts rejected after too many unknown voucher codes.", {},
                         [&runner] { return runner.voucher_attempts().limited.load(); });
  metrics.export_gauge(
      "bookstore_checkouts_limit", "Current checkout concurrency limit.", {},
      [&runner] { return static_cast<double>(runner.counters().concurrency_limit); });
  metrics.export_counter("bookstore_checkout_steps_cancelled_total",
                         "In-flight steps cancelled because the checkout ended early.", {},
                         [&runner] { return runner.counters().steps_cancelled.load(); });
  metrics.export_counter("bookstore_checker_restarts_total",
                         "Order checks restarted because a checker lost the order or timed out.",
                         {}, [&runner] { return runner.counters().checker_restarts.load(); });
  const auto review = [&](const std::string& name, std::atomic<uint64_t> Counters::*count) {
    metrics.export_counter("bookstore_reviews_total", "Manual reviews by decision.",
                           {{"decision", name}},
                           [&runner, count] { return (runner.counters().*count).load(); });
  };
  review("approved", &Counters::reviews_approved);
  review("declined", &Counters::reviews_declined);
  review("overdue", &Counters::reviews_overdue);
  const auto declines = [&](const std::string& name,
                            uint64_t checkout::DeclineReports::Counters::*count) {
    metrics.export_counter("bookstore_decline_reports_total",
                           "Card declines reported to fraud detection.", {{"result", name}},
                           [&runner, count] { return runner.decline_reports().*count; });
  };
  declines("sent", &checkout::DeclineReports::Counters::sent);
  declines("lost", &checkout::DeclineReports::Counters::lost);
  metrics.export_counter("bookstore_orders_cleaned_up_total",
                         "Orders whose state was cleared at every checker.", {},
                         [&runner] { return runner.counters().cleaned_up.load(); });
  metrics.export_counter("bookstore_clean_up_calls_total", "Batched Seal and Clear calls.", {},
                         [&runner] { return runner.counters().cleanup_calls.load(); });
  metrics.export_counter("bookstore_clean_up_conflicts_total",
                         "Orders whose final vector clock did not cover all checker events.", {},
                         [&runner] { return runner.counters().cleanup_conflicts.load(); });
  metrics.export_counter("bookstore_orders_taken_over_total",
                         "Orders whose submission was resumed by another attempt.", {},
                         [&runner] { return runner.counters().taken_over.load(); });
}

void export_awaited_payments(telemetry::Registry& metrics, const checkout::Runner& runner) {
  const checkout::Runner::Counters& counters = runner.counters();
  const auto result = [&](const std::string& name, const std::atomic<uint64_t>& count) {
    metrics.export_counter("bookstore_awaited_payments_total",
                           "Orders that left the state awaiting_payment, by result.",
                           {{"result", name}}, [&count] { return count.load(); });
  };
  result("authorised", counters.payments_authorised);
  result("declined", counters.payments_declined);
  result("abandoned", counters.payments_abandoned);
  result("unavailable", counters.payments_unavailable);
  metrics.export_counter("bookstore_awaited_payments_expired_early_total",
                         "Orders that expired early, because too many awaited their payment.", {},
                         [&counters] { return counters.payments_expired_early.load(); });
  metrics.export_gauge("bookstore_orders_awaiting_payment",
                       "Orders of the whole shop that await their payment.", {},
                       [&counters] { return static_cast<double>(counters.payments_waiting); });
  metrics.export_gauge(
      "bookstore_payment_poll_overdue_seconds",
      "How long the most overdue order has waited for its payment to be read.", {},
      [&counters] { return static_cast<double>(counters.payments_overdue_ms) / 1'000; });
}

void export_executor(telemetry::Registry& metrics, const executor_client::Client& executor) {
  using Counters = executor_client::Client::Counters;
  const auto outcome = [&](const std::string& name, uint64_t Counters::*count) {
    metrics.export_counter("bookstore_submits_total", "Submissions by outcome.",
                           {{"outcome", name}},
                           [&executor, count] { return executor.counters().*count; });
  };
  outcome("accepted", &Counters::accepted);
  outcome("known", &Counters::already_accepted);
  outcome("refused", &Counters::rejected);
  outcome("unknown", &Counters::unknown);
  metrics.export_gauge(
      "bookstore_checkout_closed", "1 if checkout is closed until an operator acts, else 0.", {},
      [&executor] { return executor.findings().closure.code.empty() ? 0.0 : 1.0; });
  metrics.export_gauge("bookstore_leader_conflict",
                       "1 if two executors lead in the same term or in different clusters, else 0.",
                       {}, [&executor] { return executor.findings().leader_conflict ? 1.0 : 0.0; });
}

}  // namespace

void Backends::export_metrics(telemetry::Registry& metrics) {
  for (const rpc::Client* client : {&verification, &fraud, &suggestions, &payment})
    export_client(metrics, *client);
  export_pool(metrics, "checkout", checkouts);
  export_pool(metrics, "database", database);
  export_pool(metrics, "catalogue", catalogue_threads);
  export_pool(metrics, "quote", quote_threads);
  export_runner(metrics, runner);
  export_awaited_payments(metrics, runner);
  export_executor(metrics, executor);
  retention.export_metrics(metrics);
  refunds.export_metrics(metrics);
  if (context.payments.stripe_webhook_secrets) export_webhook(metrics, *context.webhook_counts);
  if (const operators::Access* const access = context.operator_access.get()) {
    metrics.export_gauge("bookstore_audit_entries_pending",
                         "Audit log entries that are not yet stored in the database.", {},
                         [access] { return static_cast<double>(access->pending_entries()); });
    metrics.export_counter("bookstore_audit_entries_dropped_total",
                           "Audit log entries that were only logged, because the queue was full.",
                           {}, [access] { return access->dropped_entries(); });
  }
  metrics.export_gauge("bookstore_order_subscriptions", "Requests waiting for order updates.", {},
                       [this] { return static_cast<double>(subscriptions.size()); });
  metrics.export_gauge("bookstore_database_connections_in_use", "Database connections in use.", {},
                       [this] { return static_cast<double>(pool.in_use()); });
  metrics.export_counter("bookstore_illegal_state_transitions_total",
                         "Order state transitions rejected as illegal.", {},
                         [this] { return orders.illegal_transitions(); });
}

}  // namespace bookstore::orchestrator
