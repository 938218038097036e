#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/admin_client.h"
#include "platform/platform.h"

// The commands of ./bookstore, called from cli.cc. Each returns the process exit code: unless
// stated otherwise, 0 on success and 1 on failure. `state` is the state folder of the platform,
// which is the set of processes that `up` runs.
namespace bookstore::cli {

// What `status`, `logs` and `down` advise if there is no state folder.
inline constexpr char kStatusAlternative[] =
    "use 'bookstore cluster why --members HOST:PORT', each service's /readyz, and 'kubectl get "
    "pods', 'docker compose ps' or 'systemctl status'";
inline constexpr char kLogsAlternative[] =
    "use 'kubectl logs', 'docker compose logs' or 'journalctl', or 'bookstore logs --why ORDER "
    "--url URL'";
inline constexpr char kDownAlternative[] =
    "use 'helm uninstall', 'docker compose down' or 'systemctl stop'";

// Starts the platform and blocks until a stop signal arrives or `options.owner` exits. With
// `detach`, it continues in a background process and the foreground process exits once it is ready.
int up(platform::PlatformOptions options, bool detach);
// Stops the platform and waits up to 90 s for it to exit. Succeeds if none is running.
int down(const std::filesystem::path& state);
// Prints the state of each process. Returns 0 only if all are ready.
int status(const std::filesystem::path& state, bool as_json);

struct LogsOptions {
  std::filesystem::path state;
  std::string service;  // if empty, all services
  bool follow = false;
  int lines = 200;  // number of most recent lines to print
};
// Prints the end of a log. With `follow`, then streams new lines until interrupted.
int logs(const LogsOptions& options);
// Implements `logs --why`: prints the trace of one order from its timeline (the events that the
// services recorded for it) and all service logs, or from the logs only if the platform is down.
// Returns a CtlExit code (cli/orders/orders_command.h).
int explain_order(const AdminOptions& shop, const std::string& order_id, bool as_json);

struct ImportOptions {
  std::filesystem::path state;
  std::string database;        // if empty, the database of the running platform
  std::filesystem::path file;  // a table or an ONIX message
  // embedding model; if empty, the suggestions service computes the vectors later
  std::filesystem::path model;
  std::filesystem::path multilingual_model;  // if empty, the platform's, if it has one
  bool own_model = false;                    // allow a model other than the pinned one
  std::string precision;                     // "fp32" or "int8"; if empty, the platform's precision
  std::string counted_at;       // time of the stock count; if empty, the file's modification time
  bool recount = false;         // also apply quantities unchanged since the last import
  bool remove_missing = false;  // remove books that are not in the file from sale
  bool dry_run = false;         // report the changes without applying them
  std::string currency;         // ISO 4217 code for prices without a currency
  std::string country;          // ISO 3166-1 code for prices that differ by country
  std::vector<std::string> mapping;  // COLUMN=FIELD
  bool as_json = false;
};
// Imports books and stock counts. Returns 1 if any record is rejected or the file cannot be read to
// its end; the valid records are still imported.
int import_file(const ImportOptions& options);

struct ExportOptions {
  std::filesystem::path state;
  std::string database;          // if empty, the database of the platform
  std::filesystem::path file;    // if empty or "-", standard output
  std::filesystem::path backup;  // if set, exported instead of `state` or `database`
};
// Writes all books and their stock as CSV.
int export_file(const ExportOptions& options);

struct AuditOptions {
  std::filesystem::path state;
  std::string database;  // if empty, the database of the running platform
  // HOST:PORT of executor members and of payment; if empty, those of the running platform.
  std::vector<std::string> members;
  std::string payment;
  std::filesystem::path certificates;  // folder with ca.pem and operator.pem, for remote services
  bool plaintext = false;              // connect to remote services without TLS
  int wait_s = 0;  // maximum wait for in-flight orders; if 0, they are not violations
  base::DurationMs period_ms = 0;  // if positive, audits only the orders placed within it
  bool as_json = false;
};
// Returns 0 if every invariant holds, 2 if one is violated and 1 if a check could not run.
int audit_command(const AuditOptions& options);

}  // namespace bookstore::cli
