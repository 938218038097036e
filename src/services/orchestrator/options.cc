#include "orchestrator/options.h"

#include "base/installation.h"
#include "base/status.h"
#include "crypto/platform_key.h"
#include "process/clock_host.h"
#include "process/database_options.h"

namespace bookstore::orchestrator {
namespace {

// Covers the cancellation of a statement at the request's deadline.
constexpr base::DurationMs kLeaseBeyondRequestMs = 1'000;

}  // namespace

void Options::declare(process::Process& process) {
  using process::Process;
  constexpr auto kYes = Process::Required::kYes;
  process::declare_database(process, &database);
  process.option("key-file", &key_file,
                 "File containing the platform key, unless BOOKSTORE_PLATFORM_KEY is set",
                 crypto::platform_key_is_in_environment() ? Process::Required::kNo : kYes);
  process.option("admin-token-file", &admin_token_file,
                 "File containing the admin token (64 hex digits); enables /admin");
  pages = base::installed_data("web").string();
  process.option("pages", &pages, "Folder of built web pages, including routes.json");
  process.option("shop-name", &site.name, "Name of the shop in its pages and link previews");
  process.option("shop-settings", &shop_settings,
                 "File with the seller, delivery prices and tax rates (docs/selling.md); reloaded "
                 "when it changes; by default the built-in example");
  process.option("templates", &templates_folder_,
                 "Folder with files that replace the templates of e-mails and printable documents "
                 "(docs/fulfilment.md)");
  process.option("public-url", &public_url_,
                 "URL of the shop for browsers, such as https://example.com/shop; by default the "
                 "root of the requested host");
  process.option("logs", &logs, "Folder of the platform's logs, shown in the operator console");
  process.option("fault-server", &fault_server, "Fault injection server, as SECRET@127.0.0.1:PORT");
  process.addresses("verification", &verification, "transaction_verification", kYes);
  process.addresses("fraud", &fraud, "fraud_detection", kYes);
  process.addresses("suggestions", &suggestions, "suggestions", kYes);
  process.addresses("payment", &payment, "payment", kYes);
  process.addresses("executor", &executor,
                    "Members of the executor cluster, or dns:///NAME:PORT to resolve them", kYes);

  process::declare_clock_host(process, "orchestrator", &runner.host);
  process.option("trusted-proxies", &trusted_proxies_text_,
                 "Comma-separated networks whose X-Forwarded-For header is trusted, or none");
  process.option("allow-origin", &allowed_origins_,
                 "Allowed CORS origins, such as https://shop.example; * allows all, none disables "
                 "cross-origin requests");
  process.option("database-threads", &database_threads,
                 "Database threads for orders and operators, each with one connection", 1, 64);
  process.option("catalogue-threads", &catalogue_threads,
                 "Database threads for browsing and search, each with one connection", 1, 64);
  process.option("queue", &queue, "Maximum queued database tasks; more get 503", 16, 100'000);
  process.option("checkouts", &checkouts, "Maximum running or queued checkouts; more get 503", 1,
                 4'096);
  limits.declare(process);
  payments.declare(process);
  mail.declare(process);

  retention.declare(process);
  process.option("unconfirmed-cards-max", &runner.unconfirmed_cards_max,
                 "Cards per client address and hour that may reach the payment provider without a "
                 "completed order",
                 1, 10'000);
  process.option("payment-timeout-seconds", &payment_timeout_seconds_,
                 "Time within which an order's card must be authorised, including 3-D Secure", 1,
                 3'600);
  process.duration("request-time", &runner.request_ms, "Timeout of a checkout", 500, 30'000);
}

absl::Status Options::finalize() {
  BOOKSTORE_RETURN_IF_ERROR(payments.finalize());
  const auto proxies =
      http::TrustedProxies::parse(trusted_proxies_text_ == "none" ? "" : trusted_proxies_text_);
  if (!proxies) {
    return absl::InvalidArgumentError(
        "--trusted-proxies must be a list of networks such as 127.0.0.0/8,::1,10.1.0.0/16");
  }
  trusted_proxies = *proxies;
  if (site.name.empty()) site.name = Site().name;
  if (!public_url_.empty()) {
    const auto url = http::parse_public_url(public_url_);
    if (!url.ok())
      return absl::InvalidArgumentError("--public-url " + base::str(url.status().message()));
    site.url = *url;
  }
  if (!templates_folder_.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(site.templates, documents::Templates::load(templates_folder_));
  }
  // Admin and monitoring routes never allow cross-origin requests.
  BOOKSTORE_ASSIGN_OR_RETURN(
      cross_origin_, http::CorsPolicy::parse(allowed_origins_, {"/admin", "/healthz", "/readyz"}));
  BOOKSTORE_RETURN_IF_ERROR(mail.finalize(!public_url_.empty()));
  BOOKSTORE_RETURN_IF_ERROR(retention.finalize());
  runner.payment_provider = payments.provider;
  runner.payment_timeout_ms = payment_timeout_seconds_ * 1'000;
  runner.lease_ms = runner.request_ms + kLeaseBeyondRequestMs;
  return limits.finalize();
}

http::Server::Config Options::server_config(const std::string& listen) const {
  return {.listen = listen,
          .max_connections = static_cast<size_t>(limits.connections),
          .max_connections_per_peer = static_cast<size_t>(limits.client_connections),
          .trusted_proxies = trusted_proxies,
          // Above the budget of the public streams, so that operators can always open one.
          .max_streams = static_cast<size_t>(limits.public_connections()),
          .cross_origin = cross_origin_,
          .base_path = site.url.base_path};
}

absl::StatusOr<std::optional<crypto::Secret>> Options::load_admin_token() const {
  if (admin_token_file.empty()) return std::optional<crypto::Secret>();
  BOOKSTORE_ASSIGN_OR_RETURN(crypto::Secret token, crypto::load_key_file(admin_token_file));
  return std::optional(std::move(token));
}

std::vector<DependencyProbes::Service> Options::dependencies(const RouteContext& context) const {
  std::vector<DependencyProbes::Service> services = {
      {"verification", nullptr, true},
      {"payment", nullptr, true},
      {"executor",
       [&context] {
         std::vector<rpc::Client::Peer> members;
         for (const std::string& address : context.executor.addresses())
           members.push_back({"executor", address});
         return members;
       },
       true,
       [&context](auto deadline) {
         return executor_issue(context.executor, context.leaders, deadline);
       }},
      {"fraud", nullptr, false, nullptr,
       [&context] {
         return context.policies->current()->fraud_fallback == resilience::FraudFallback::kRefuse;
       }},
      {"suggestions", nullptr, false}};
  for (const rpc::Client* client : context.services) {
    for (DependencyProbes::Service& service : services) {
      if (service.name != client->peer()) continue;
      service.peers = [client] { return client->peers(); };
      service.extra_check = [client](auto) { return breaker_issue(*client); };
    }
  }
  return services;
}

}  // namespace bookstore::orchestrator
