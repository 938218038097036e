#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "checkout/runner.h"
#include "http/cross_origin.h"
#include "http/server.h"
#include "http/trusted_proxies.h"
#include "orchestrator/auth/admin_token.h"
#include "orchestrator/health/dependency_probes.h"
#include "orchestrator/route_context.h"
#include "process/process.h"

namespace bookstore::orchestrator {

// What an operator may say to this process, with the defaults.
struct Options {
  std::string database;
  std::string key_file;
  std::string admin_token_file;  // empty: no admin routes
  std::string pages;             // a folder; empty: there are none
  std::string logs;              // the platform's folder of them; empty: nobody knows it
  std::string play;              // see fault_route.h; empty: nobody may break anything
  std::vector<std::string> verification, fraud, suggestions, payment, executor;
  int64_t database_threads = 8;
  int64_t queue = 1'024;
  int64_t connections = 1'024;
  int64_t checkouts = 256;
  http::TrustedProxies trusted_proxies;  // after settle()
  checkout::Runner::Config runner;

  void declare(process::Process& process);
  // After parse(): what no single option can be wrong about, and the times that follow from the
  // request's (its lease outlives it).
  absl::Status settle();

  // How the API is served; after settle().
  http::Server::Config door(const std::string& listen) const;

  // Null without --admin-token-file.
  absl::StatusOr<std::shared_ptr<const AdminToken>> load_admin_token() const;

  // Which of the services /readyz asks for, and without which it says no.
  std::vector<Dependencies::Service> dependencies(const Shop& shop) const;

 private:
  std::string trusted_proxies_text_ = "127.0.0.0/8,::1";
  std::string allowed_origins_ = "*";  // why: docs/adr/0034
  http::CrossOrigin cross_origin_;
};

}  // namespace bookstore::orchestrator
