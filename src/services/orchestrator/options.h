#pragma once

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
#include "process/options.h"

namespace bookstore::orchestrator {

// The options of the orchestrator (the HTTP API process), and what read_options() derives from
// them.
struct Options {
  process::Options values;
  http::TrustedProxies trusted_proxies;
  http::CorsPolicy cross_origin;
  Site site;
  LimitOptions limits;
  PaymentOptions payments;
  MailOptions mail;
  checkout::Runner::Config runner;
  RetentionOptions retention;

  http::Server::Config server_config() const;

  // Loads the admin token. Returns nullopt if --admin-token-file is not set, and an error if the
  // file is unreadable or invalid.
  absl::StatusOr<std::optional<crypto::Secret>> load_admin_token() const;

  // Returns the services that /readyz probes, and whether each is required. The result refers to
  // `context`.
  std::vector<DependencyProbes::Service> dependencies(const RouteContext& context) const;
};

// Reads the files that `values` name and derives the dependent values. The order lease, during
// which no other request may take over an order, is the request timeout plus 1 s. Returns an error
// if the options contradict each other or a file is unusable.
absl::StatusOr<Options> read_options(const process::Options& values);

}  // namespace bookstore::orchestrator
