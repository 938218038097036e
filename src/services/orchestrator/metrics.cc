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

void export_executor(telemetry::Registry& metrics, const executor_client::Client& executor) {
  const executor_client::Client::Counters& counters = executor.counters();
  const auto outcome = [&](const std::string& name, const std::atomic<uint64_t>& count) {
    metrics.export_counter("bookstore_submits_total", "Submissions by outcome.",
                           {{"outcome", name}}, [&count] { return count.load(); });
  };
  outcome("accepted", counters.accepted);
  outcome("known", counters.already_accepted);
  outcome("refused", counters.rejected);
  outcome("unknown", counters.unknown);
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
  export_executor(metrics, executor);
  retention.export_metrics(metrics);
  if (const operators::Access* const access = operator_access.get()) {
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
