#include "cli/cli.h"

#include "cli/commands.h"
#include "platform/postgres/temporary_database.h"
#include "platform/supervisor/signals.h"
#include "telemetry/log.h"

namespace bookstore::cli {
namespace {

void add_with_database(CommandLine& line) {
  auto& program = line.make<std::vector<std::string>>();
  line.add("with-database", kNoOptions,
           [&](Shop&) { return platform::run_with_temporary_database(program); })
      ->add_option("program", program, "the program and its arguments, after --")
      ->required();
}

// Keeps a container without a shell running until SIGTERM. It has no help group, which hides it.
void add_idle(CommandLine& line) {
  line.add("idle", kNoOptions, [](Shop&) {
    platform::StopSignal stop;
    while (!stop.wait_ms(3'600'000)) {
    }
    return kExitSuccess;
  });
}

}  // namespace

void add_commands(CommandLine& line) {
  add_up(line);
  add_down(line);
  add_import(line);
  add_export(line);
  add_demo(line);
  add_status(line);
  add_logs(line);
  add_orders(line);
  add_breakers(line);
  add_cluster(line);
  add_audit(line);
  add_tokens(line);
  add_audit_log(line);
  add_keys(line);
  add_customers(line);
  add_backup(line);
  add_restore(line);
  add_reconcile(line);
  add_fraud(line);
  add_suggestions(line);
  add_settings(line);
  add_secrets(line);
  add_certificates(line);
  add_migrate(line);
  add_archive(line);
  add_check(line);
  add_embed(line);
  add_with_database(line);
  add_idle(line);
}

int run(int argc, const char* const* argv) {
  // Commands print their own errors, so library warnings are suppressed.
  telemetry::init_log("bookstore", telemetry::Level::kError);
  CommandLine line;
  add_commands(line);
  return line.run(argc, argv);
}

}  // namespace bookstore::cli
