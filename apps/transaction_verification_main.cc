// Entry point of the transaction verification service, which checks cards and billing addresses
// before payment.
#include <string>

#include "causality/order_registry.h"
#include "process/checker_options.h"
#include "process/process.h"
#include "rpc/clean_up.h"
#include "rpc/server.h"
#include "telemetry/log.h"
#include "transaction_verification/service.h"

int main(int argc, char** argv) {
  using namespace bookstore;
  process::Process process({.name = "transaction_verification",
                            .description = "Checks cards and billing addresses before payment.",
                            .listen = "127.0.0.1:7101"},
                           argc, argv);
  process::CheckerOptions checker(process, "verification");
  if (const auto exit_code = checker.parse()) return *exit_code;

  causality::OrderRegistry ledger(checker.registry_config(), process.clock());
  transaction_verification::Service service({.orders_max = checker.orders_max()}, process.clock(),
                                            process.metrics());
  rpc::Server server({.listen = process.listen()}, process.clock(), &ledger);
  service.register_on(server);
  rpc::add_clean_up(server, ledger, process.metrics(),
                    [&](const auto& id, auto epoch) { service.drop_order(id, epoch); });
  server.export_metrics(process.metrics());

  if (const auto status = process.start(); !status.ok()) return process.fail(status);
  const auto port = server.start();
  if (!port.ok()) return process.fail(port.status());
  telemetry::log(telemetry::Level::kInfo, "listening",
                 {{"address", process.listen()}, {"port", std::to_string(*port)}});
  process.set_ready(true);
  return process.run_until_stopped([&](base::Deadline deadline) { server.shutdown(deadline); });
}
