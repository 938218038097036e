// Entry point of the inventory service, the two-phase commit participant that holds and sells
// stock.
#include "configuration/option_table.h"
#include "inventory/service.h"
#include "inventory/store.h"
#include "postgres/health_probe.h"
#include "process/database_options.h"
#include "process/process.h"
#include "rpc/server.h"
#include "telemetry/log.h"

namespace {

using namespace bookstore;

int run(int argc, char** argv) {
  process::Process process(configuration::program_of(configuration::kInventory), argc, argv);
  if (const auto exit_code = process.parse()) return *exit_code;
  const process::Options& options = process.options();
  const auto database = process::configure_database(process);
  if (!database.ok()) return process.fail(database.status());

  // One connection per worker thread, plus one for the health probe.
  postgres::Pool pool({*database, options.size("threads") + 1}, process.clock());
  if (const auto status = process.start(); !status.ok()) return process.fail(status);
  std::optional<postgres::SharedPool> shared_pool;
  if (!process::wait_for_database(process, postgres::ConnectionShare::kOther, shared_pool))
    return 0;
  postgres::HealthProbe probe(pool, {.trial_write = {"SELECT inventory.try_writes()"}});
  inventory::Store store(pool, "inventory");
  rpc::Server server({.listen = process.listen(),
                      .threads = options.size("threads"),
                      .can_serve = [&probe] { return probe.reachable(); }},
                     process.clock());
  inventory::add_service(server, store, process.metrics());
  server.export_metrics(process.metrics());

  process::add_database_checks(process, probe);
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
