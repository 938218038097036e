#pragma once

#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "checkout/runner.h"
#include "documents/templates.h"
#include "fulfilment/routes/mail.h"
#include "http/cross_origin.h"
#include "http/public_url.h"
#include "http/server.h"
#include "http/trusted_proxies.h"
#include "orchestrator/gateway/limit_options.h"
#include "orchestrator/payment_options.h"
#include "orders/routes/retention_worker.h"
#include "process/options.h"

namespace bookstore::orchestrator {

// The shop's identity: the options --shop-name, --public-url and --templates.
struct Site {
  std::string name = "Bookstore";
  http::PublicUrl url;  // The origin is empty if the option is not set.
  // Of the e-mails and printable documents. Never null.
  std::shared_ptr<const documents::Templates> templates = documents::Templates::built_in();
};

// The options of the orchestrator (the HTTP API process), and what read_options() derives from
// them.
struct Options {
  process::Options values;
  http::TrustedProxies trusted_proxies;
  http::CorsPolicy cross_origin;
  Site site;
  LimitOptions limits;
  PaymentOptions payments;
  fulfilment_routes::MailOptions mail;
  checkout::Runner::Config runner;
  order_routes::RetentionOptions retention;

  http::Server::Config server_config() const;

  // Loads the admin token. Returns nullopt if --admin-token-file is not set, and an error if the
  // file is unreadable or invalid.
  absl::StatusOr<std::optional<crypto::Secret>> load_admin_token() const;
};

// Reads the files that `values` name and derives the dependent values. The order lease, during
// which no other request may take over an order, is the request timeout plus 1 s. Returns an error
// if the options contradict each other or a file is unusable.
absl::StatusOr<Options> read_options(const process::Options& values);

}  // namespace bookstore::orchestrator
