// Entry point of the transaction verification service, which checks cards and billing addresses
// before payment.
#include <string>

#include "checkers/order_registry.h"
#include "configuration/option_table.h"
#include "process/clock_host.h"
#include "process/process.h"
#include "rpc/clean_up.h"
#include "rpc/server.h"
#include "telemetry/log.h"
#include "transaction_verification/service.h"

int main(int argc, char** argv) {
  using namespace bookstore;
  process::Process process(configuration::program_of(configuration::kVerification), argc, argv);
  if (const auto exit_code = process.parse()) return *exit_code;
  const process::Options& options = process.options();

  checkers::OrderRegistry ledger(process::registry_config(options, "verification"),
                                 process.clock());
  transaction_verification::Service service({.orders_max = options.size("orders-max")},
                                            process.clock(), process.metrics());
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
