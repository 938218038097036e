// Entry point of the order executor, which accepts orders into its Raft log and executes each
// exactly once.
#include <atomic>
#include <functional>
#include <set>

#include "absl/cleanup/cleanup.h"
#include "base/status.h"
#include "cluster_record/cluster_store.h"
#include "configuration/option_table.h"
#include "order_executor/coordinator/rpc_participants.h"
#include "order_executor/metrics.h"
#include "order_executor/options.h"
#include "order_executor/server/event_log.h"
#include "order_executor/server/service.h"
#include "order_executor/server/status_log.h"
#include "order_executor/storage/bootstrap.h"
#include "order_executor/storage/posix_disk.h"
#include "order_executor/transport/grpc_transport.h"
#include "orders/forced_breakers.h"
#include "postgres/health_probe.h"
#include "process/database_options.h"
#include "process/process.h"

namespace {

using namespace bookstore;

// A benchmark projects nothing. Its other database clients get an address where no server listens.
constexpr char kNoDatabase[] = "host=/nonexistent";

absl::Status bootstrap_benchmark(order_executor::Disk& disk,
                                 const order_executor::Node::Config& config,
                                 const order_executor::GrpcTransport::Config& cluster) {
  std::set<raft::NodeId> voters = {cluster.id};
  for (const auto& [id, address] : cluster.peer_addresses) voters.insert(id);
  return bootstrap_if_empty(disk, config.replica.driver, {voters.begin(), voters.end()});
}

// Reports to `node` whether it could execute orders, and returns the delay until the next check.
base::DurationMs check_dependencies(const postgres::HealthProbe& database,
                                    order_executor::RpcParticipants& participants,
                                    order_executor::Node& node) {
  std::string reason = participants.check_health();
  if (const auto issue = database.issue();
      !issue.empty() && issue.code != base::HealthIssue::kNotChecked)
    reason = "it cannot use PostgreSQL: " + issue.reason;
  if (reason.empty()) reason = base::liveness_failure();
  node.set_missing_dependency(reason);
  return reason.empty() ? 1'000 : 200;
}

int run(int argc, char** argv) {
  process::Process process(configuration::program_of(configuration::kExecutor), argc, argv);
  if (const auto exit_code = process.parse()) return *exit_code;
  const process::Options& options = process.options();
  const auto database = process::configure_database(process);
  if (!database.ok()) return process.fail(database.status());
  const bool benchmark = options.flag("benchmark");

  const auto cluster = order_executor::transport_config(options);
  if (!cluster.ok()) return process.fail(cluster.status());
  auto config = order_executor::node_config(options, *cluster);
  if (!config.ok()) return process.fail(config.status());
  auto disk = order_executor::PosixDisk::open_directory(options.text("data"));
  if (!disk.ok()) return process.fail(disk.status());

  // One connection each for the projector, the history writer, the cluster record, the breaker
  // overrides and the health probe.
  postgres::Pool pool({benchmark ? kNoDatabase : *database, 5}, process.clock());
  if (const auto status = process.start(); !status.ok()) return process.fail(status);
  std::optional<postgres::SharedPool> shared_pool;
  if (!benchmark &&
      !process::wait_for_database(process, postgres::ConnectionShare::kOther, shared_pool))
    return 0;
  postgres::HealthProbe probe(pool, {.trial_write = {"SELECT executor.try_writes()"}});
  orders::Store store(pool);
  orders::HistoryWriter histories({}, pool);
  std::atomic<uint64_t> known_projected_index = 0;
  order_executor::Projector projector(
      {},
      [&](const auto& batch, auto deadline) {
        return store.project(batch, deadline, known_projected_index.load());
      },
      process.clock(), process.metrics());
  orders::ForcedBreakers breaker_overrides(pool, failure_policy::ActivePolicy::of_process());
  breaker_overrides.start_polling();
  order_executor::RpcParticipants::Config participants_config{
      .inventory = options.list("inventory"), .payment = options.list("payment")};
  participants_config.calls_allowed = [&breaker_overrides] { return breaker_overrides.loaded(); };
  order_executor::RpcParticipants participants(participants_config, process.clock(),
                                               process.random());
  order_executor::GrpcTransport peers(*cluster, process.clock(), process.random());
  order_executor::StatusLog status_log(process.clock());

  config->transport = &peers;
  config->on_histories = order_executor::store_histories_in(histories);
  config->on_status = [&](const order_executor::Node::Status& status) {
    status_log.update(status);
    known_projected_index = status.known_projected_index;
    if (!status.may_project) projector.clear();
  };
  if (benchmark) {
    const absl::Status bootstrapped = bootstrap_benchmark(**disk, *config, *cluster);
    if (!bootstrapped.ok()) return process.fail(bootstrapped);
  } else {
    config->database = [&](const cluster_record::Request& request) {
      const base::DurationMs timeout_ms = cluster_record::exchange_timeout_ms(request);
      base::WorkerPool::set_task_timeout(timeout_ms);
      return cluster_record::exchange(pool, request,
                                      base::Deadline::after(pool.clock(), timeout_ms));
    };
  }
  order_executor::Node node(*config, std::move(*disk), participants, process.clock());

  rpc::Server server({.listen = process.listen()}, process.clock());
  order_executor::add_service(server, node, participants);
  peers.serve(server, {.on_messages = std::bind_front(&order_executor::Node::deliver, &node),
                       .check_peer = std::bind_front(&order_executor::Node::check_peer, &node),
                       .on_join = std::bind_front(&order_executor::Node::join, &node)});
  std::vector<std::string> notes;
  const auto started = node.start(
      order_executor::log_and_project(projector), [&](const auto& reason) { process.stop(reason); },
      notes);
  if (!started.ok()) return process.fail(base::annotate(started, options.text("data")));
  order_executor::log_recovery(notes, node.status());
  const absl::Status projecting =
      projector.start([&](auto ids) { node.projected(std::move(ids)); });
  if (!projecting.ok()) return process.fail(projecting);
  // The projector outlives the node, which it calls when a database write completes.
  const absl::Cleanup stop_projector = [&] { projector.stop(); };

  server.export_metrics(process.metrics());
  order_executor::add_metrics(process.metrics(), node, projector, participants);
  process.readiness().add_check("executor", [&] { return node.status().not_ready_reason; });
  process.readiness().add_local_check("member", [&] { return node.status().not_voting_reason; });
  process.readiness().add_check(
      "clock", [&] { return node.status().warning; }, /*required=*/false);
  process.readiness().add_check(
      "disk", [&] { return node.status().slow_disk; }, /*required=*/false);
  process.readiness().add_check(
      "commits", [&] { return node.status().slow_database; }, /*required=*/false);
  base::PeriodicTask dependency_checks;
  if (!benchmark) {
    process::add_database_checks(process, probe);
    process.readiness().add_warning("participants",
                                    [&] { return participants.failing_instances(); });
    dependency_checks.start({.thread_name = "dependencies"}, [&](const std::stop_token&) {
      return check_dependencies(probe, participants, node);
    });
  }
  if (const auto port = server.start(); !port.ok()) return process.fail(port.status());
  process.set_ready(true);
  return process.run_until_stopped([&](base::Deadline deadline) {
    node.stop();  // completes all pending requests, including long polls
    peers.release_held_replies();
    server.shutdown(deadline);
  });
}

}  // namespace

int main(int argc, char** argv) {
  return run(argc, argv);
}
