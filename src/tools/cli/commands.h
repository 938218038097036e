#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "platform/platform.h"

// One function a command of ./bookstore; each gives the exit code.
namespace bookstore::cli {

int up(platform::PlatformOptions options, bool detach);
int down(const std::filesystem::path& state);
int status(const std::filesystem::path& state, bool as_json);

struct LogsOptions {
  std::filesystem::path state;
  std::string service;  // empty: all
  bool follow = false;
  int lines = 200;
};
int logs(const LogsOptions& options);
// One order's story, from its timeline and every service's log; from the logs alone when the
// platform is down. Gives bookstorectl's exit codes (CtlExit).
int logs_why(const std::filesystem::path& state, const std::string& order_id, bool as_json);

struct ImportOptions {
  std::filesystem::path state;
  std::string database;  // empty: the running platform's
  std::filesystem::path file;
  std::filesystem::path model;  // empty: the vectors are left to the suggestions service
  bool own_model = false;
  std::string precision;   // empty: the platform's
  std::string counted_at;  // when the shelf was counted; empty: when the file was written
  bool recount = false;    // numbers that the last import had count too
  bool only = false;       // take books away that the table lacks
  bool check = false;      // tell all of it and change nothing
  std::string currency;    // of prices that name none
};
int import_file(const ImportOptions& options);

struct AuditOptions {
  std::filesystem::path state;
  std::string database;  // empty: the running platform's
  int wait_s = 0;        // for orders under way to end
  bool as_json = false;
};
// 0: every invariant holds; 2: one does not; 1: nobody could look.
int audit_command(const AuditOptions& options);

}  // namespace bookstore::cli
