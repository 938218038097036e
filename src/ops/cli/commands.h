#pragma once

#include <string>
#include <vector>

#include "cli/command_line.h"

namespace bookstore::cli {

// Adds every command of the program.
void add_commands(CommandLine& line);

// Each of these adds a top-level command with its subcommands.
void add_up(CommandLine& line);
void add_down(CommandLine& line);
void add_import(CommandLine& line);
void add_export(CommandLine& line);
void add_demo(CommandLine& line);
void add_status(CommandLine& line);
void add_logs(CommandLine& line);
void add_orders(CommandLine& line);
void add_breakers(CommandLine& line);
void add_cluster(CommandLine& line);
void add_audit(CommandLine& line);
void add_tokens(CommandLine& line);
void add_audit_log(CommandLine& line);
void add_keys(CommandLine& line);
void add_customers(CommandLine& line);
void add_backup(CommandLine& line);
void add_restore(CommandLine& line);
void add_reconcile(CommandLine& line);
void add_fraud(CommandLine& line);
void add_suggestions(CommandLine& line);
void add_settings(CommandLine& line);
void add_secrets(CommandLine& line);
void add_certificates(CommandLine& line);
void add_archive(CommandLine& line);
void add_migrate(CommandLine& line);
void add_check(CommandLine& line);
void add_embed(CommandLine& line);

// Subcommands that are not in the file of their parent.
void add_resize(CommandLine& line, CLI::App* cluster);
void add_force_new(CommandLine& line, CLI::App* cluster);
void add_fraud_backtest(CommandLine& line, CLI::App* fraud);
void add_fraud_model_commands(CommandLine& line, CLI::App* fraud);
void add_suggestions_fit(CommandLine& line, CLI::App* parent);

// For an option's callback: throws a usage error unless `values` suit the option `name` of `up`.
void validate_setting(const std::string& name, const std::vector<std::string>& values);

// Implements `logs --why`: prints the trace of one order from its timeline (the events that the
// services recorded for it) and all service logs, or from the logs only if the platform is down.
Outcome explain_order(Shop& shop, const std::string& order_id);

struct AuditOptions {
  base::DurationMs wait_ms = 0;  // maximum wait for in-flight orders; if 0, they are not violations
  base::DurationMs period_ms = 0;  // if positive, audits only the orders placed within it
};
// Implements `audit`. Returns kExitCheckFailed if an invariant is violated, or else kExitIncomplete
// if a check could not run.
Outcome audit_command(Shop& shop, const AuditOptions& options);

}  // namespace bookstore::cli
