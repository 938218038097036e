#pragma once

#include <string>

#include "cli/cluster/cluster_command.h"

namespace CLI {
class App;
}

namespace bookstore::cli {

struct ReconcileOptions {
  ClusterOptions cluster;
  std::string database;  // libpq URL; if empty, that of the platform in `cluster.state`
  std::string payment;   // HOST:PORT; likewise
  bool force_new = false;
  bool accept_provider_loss = false;
  bool dry_run = false;
  bool yes = false;
  std::string resolve, note;  // if `resolve` is set, only marks that lost order as handled
};

// Runs `reconcile` or, with `force_new`, `cluster force-new`. Returns a CtlExit code
// (cli/orders/orders_command.h).
int reconcile_command(const ReconcileOptions& options);

// Add the subcommands. `exit_code` must outlive the parsing.
void add_reconcile(CLI::App& app, int& exit_code);
void add_force_new(CLI::App& cluster, int& exit_code);

}  // namespace bookstore::cli
