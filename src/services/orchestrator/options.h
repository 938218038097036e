#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "checkout/runner.h"
#include "http/cross_origin.h"
#include "http/server.h"
#include "http/trusted_proxies.h"
#include "orchestrator/health/dependency_probes.h"
#include "orchestrator/limits/limit_options.h"
#include "orchestrator/payments_api/payment_options.h"
#include "orchestrator/retention_worker.h"
#include "orchestrator/route_context.h"
#include "process/process.h"

namespace bookstore::orchestrator {

// Command-line options of the orchestrator (the HTTP API process), with their defaults. Call
// declare(), parse the command line, then call finalize().
struct Options {
  // PostgreSQL URL.
  std::string database;
  // File with the platform key, the master secret that the services share.
  std::string key_file;
  std::string admin_token_file;  // Empty disables the admin routes.
  std::string pages;             // Folder of built web pages; empty serves none.
  std::string logs;              // Folder of the services' logs; may be empty.
  std::string fault_server;      // SECRET@127.0.0.1:PORT; empty disables fault injection.
  std::string shop_settings;     // Settings file; empty selects the example.
  // Addresses of the instances of each service.
  std::vector<std::string> verification, fraud, suggestions, payment, executor;
  int64_t database_threads = 8;
  int64_t catalogue_threads = 6;
  int64_t queue = 1'024;                 // Maximum queued database tasks.
  int64_t checkouts = 256;               // Maximum running or queued checkouts.
  http::TrustedProxies trusted_proxies;  // Set by finalize().
  Site site;                             // Its URL is set by finalize().
  LimitOptions limits;
  PaymentOptions payments;
  MailOptions mail;
  checkout::Runner::Config runner;
  RetentionOptions retention;

  // Registers the options with `process`.
  void declare(process::Process& process);
  // Validates the parsed options and derives the dependent values. The order lease, during which no
  // other request may take over an order, is the request timeout plus 3 s. Returns InvalidArgument
  // for an invalid value.
  absl::Status finalize();

  // Returns the HTTP server configuration for the address `listen`. Requires finalize().
  http::Server::Config server_config(const std::string& listen) const;

  // Loads the admin token. Returns nullopt if --admin-token-file is not set, and an error if the
  // file is unreadable or invalid.
  absl::StatusOr<std::optional<crypto::Secret>> load_admin_token() const;

  // Returns the services that /readyz probes, and whether each is required. The result refers to
  // `context`.
  std::vector<DependencyProbes::Service> dependencies(const RouteContext& context) const;

 private:
  std::string trusted_proxies_text_ = "127.0.0.0/8,::1";
  std::string allowed_origins_ = "none";  // CORS origins (docs/adr/0068).
  http::CorsPolicy cross_origin_;
  int64_t payment_timeout_seconds_ = runner.payment_timeout_ms / 1'000;
  std::string public_url_;
  std::string templates_folder_;
};

}  // namespace bookstore::orchestrator
