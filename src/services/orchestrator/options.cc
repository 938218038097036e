#include "orchestrator/options.h"

#include "base/status.h"
#include "keys/platform_key.h"
#include "process/clock_host.h"

namespace bookstore::orchestrator {
namespace {

// Covers the cancellation of a statement at the request's deadline.
constexpr base::DurationMs kLeaseBeyondRequestMs = 1'000;

absl::StatusOr<Site> read_site(const process::Options& values) {
  Site site{.name = values.text("shop-name")};
  if (const std::string url = values.text("public-url"); !url.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(site.url, http::parse_public_url(url));
  }
  if (const std::string folder = values.text("templates"); !folder.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(site.templates, documents::Templates::load(folder));
  }
  return site;
}

}  // namespace

absl::StatusOr<Options> read_options(const process::Options& values) {
  Options options{.values = values,
                  .limits = LimitOptions(values),
                  .retention = order_routes::read_retention_options(values)};
  BOOKSTORE_RETURN_IF_ERROR(options.limits.finalize());
  BOOKSTORE_ASSIGN_OR_RETURN(options.payments, read_payment_options(values));
  BOOKSTORE_ASSIGN_OR_RETURN(options.mail, fulfilment_routes::read_mail_options(values));
  BOOKSTORE_ASSIGN_OR_RETURN(options.site, read_site(values));
  const std::string proxies = values.text("trusted-proxies");
  options.trusted_proxies = http::TrustedProxies::parse(proxies == "none" ? "" : proxies).value();
  // Admin and monitoring routes never allow cross-origin requests.
  BOOKSTORE_ASSIGN_OR_RETURN(
      options.cross_origin,
      http::CorsPolicy::parse(values.text("allow-origin"), {"/admin", "/healthz", "/readyz"}));
  checkout::Runner::Config& runner = options.runner;
  runner.host = process::read_clock_host(values, "orchestrator");
  runner.request_ms = values.duration_ms("request-time");
  runner.lease_ms = runner.request_ms + kLeaseBeyondRequestMs;
  runner.unconfirmed_cards_max = values.integer("unconfirmed-cards-max");
  runner.payment_provider = options.payments.provider;
  runner.is_trial = values.text("public-url").empty() &&
                    runner.payment_provider != selling::PaymentProvider::kStripeLive;
  runner.payment_timeout_ms = values.integer("payment-timeout-seconds") * 1'000;
  return options;
}

http::Server::Config Options::server_config() const {
  return {.listen = values.text("listen"),
          .reuse_port = values.flag("reuse-port"),
          .max_connections = static_cast<size_t>(limits.connections),
          .max_connections_per_peer = static_cast<size_t>(limits.client_connections),
          .trusted_proxies = trusted_proxies,
          // Above the budget of the public streams, so that operators can always open one.
          .max_streams = static_cast<size_t>(limits.public_connections()),
          .cross_origin = cross_origin,
          .base_path = site.url.base_path};
}

absl::StatusOr<std::optional<crypto::Secret>> Options::load_admin_token() const {
  const std::string file = values.text("admin-token-file");
  if (file.empty()) return std::optional<crypto::Secret>();
  BOOKSTORE_ASSIGN_OR_RETURN(crypto::Secret token, keys::load_key_file(file));
  return std::optional(std::move(token));
}

}  // namespace bookstore::orchestrator
