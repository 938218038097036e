#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "platform/platform.h"

// The commands of ./bookstore, called from cli.cc. Each returns the process exit code.
namespace bookstore::cli {

int up(platform::PlatformOptions options, bool detach);
int down(const std::filesystem::path& state);
int status(const std::filesystem::path& state, bool as_json);

struct LogsOptions {
  std::filesystem::path state;
  std::string service;  // if empty, all services
  bool follow = false;
  int lines = 200;
};
int logs(const LogsOptions& options);
// Implements `logs --why`: prints the trace of one order from its timeline and all service logs, or
// from the logs only if the platform is down. Returns a CtlExit code.
int explain_order(const std::filesystem::path& state, const std::string& order_id, bool as_json);

struct ImportOptions {
  std::filesystem::path state;
  std::string database;  // if empty, the database of the running platform
  std::filesystem::path file;
  std::filesystem::path model;  // if empty, the suggestions service computes the vectors
  bool own_model = false;
  std::string precision;   // if empty, the platform's precision
  std::string counted_at;  // time of the stock count; if empty, the file's modification time
  bool recount = false;    // also apply quantities unchanged since the last import
  bool only = false;       // remove books that are not in the file
  bool check = false;      // dry run
  std::string currency;    // for prices without a currency
};
int import_file(const ImportOptions& options);

struct AuditOptions {
  std::filesystem::path state;
  std::string database;  // if empty, the database of the running platform
  int wait_s = 0;        // how long to wait for in-flight orders
  bool as_json = false;
};
// Returns 0 if every invariant holds, 2 if one is violated and 1 if the audit could not run.
int audit_command(const AuditOptions& options);

}  // namespace bookstore::cli
