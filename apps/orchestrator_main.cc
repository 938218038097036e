// Entry point of the orchestrator, which serves the HTTP API and calls the other services over
// gRPC.
#include <sys/stat.h>

#include "base/concurrency/periodic_task.h"
#include "base/installation.h"
#include "catalogue/store.h"
#include "configuration/option_table.h"
#include "covers/fetcher.h"
#include "covers/public_address.h"
#include "going_live/going_live.h"
#include "http/server.h"
#include "i18n/locale_data.h"
#include "keys/platform_key.h"
#include "orchestrator/backends.h"
#include "orchestrator/gateway/base_path.h"
#include "orchestrator/health/cluster_monitor.h"
#include "orchestrator/health/platform_key_check.h"
#include "orchestrator/static_files.h"
#include "orders/routes/settings_watch.h"
#include "outbox/relay.h"
#include "postgres/health_probe.h"
#include "process/database_options.h"
#include "process/file_watch.h"
#include "process/process.h"
#include "telemetry/log.h"

namespace {

// Exports the supervisor's heartbeat, which is the modification time of a file in its log folder
// (platform/supervisor/status_file.h). Without a supervisor there is no file and no metric.
void export_supervisor_heartbeat(const std::string& logs, bookstore::telemetry::Registry& metrics) {
  const auto heartbeat_seconds = [path = logs + "/supervisor.heartbeat"] {
    struct stat file {};
    return stat(path.c_str(), &file) == 0 ? static_cast<double>(file.st_mtime) : 0.0;
  };
  if (logs.empty() || heartbeat_seconds() == 0) return;
  metrics.export_gauge("bookstore_supervisor_heartbeat_timestamp_seconds",
                       "Unix time at which the supervisor last ran; it runs every second.", {},
                       heartbeat_seconds);
}

// Copies the offset of the shop's time zone to the database, and returns the delay until the next
// copy. Repeating it covers changed settings, daylight saving time and failed attempts.
bookstore::base::DurationMs publish_utc_offset(const std::string& zone,
                                               bookstore::postgres::Pool& pool) {
  using namespace bookstore;
  catalogue::Store(pool)
      .set_utc_offset(i18n::utc_offset_ms(zone, pool.clock().wall_ms()),
                      base::Deadline::after(pool.clock(), 1'000))
      .IgnoreError();
  return 5'000;
}

}  // namespace

int main(int argc, char** argv) {
  using namespace bookstore;
  process::Program program = configuration::program_of(configuration::kOrchestrator);
  program.options.declaration("key-file").required = !keys::platform_key_is_in_environment();
  program.options.declaration("pages").default_value = base::installed_data("web").string();
  process::Process process(std::move(program), argc, argv);
  if (const auto exit_code = process.parse()) return *exit_code;
  const process::Options& values = process.options();
  const auto database = process::configure_database(process);
  if (!database.ok()) return process.fail(database.status());
  auto derived = orchestrator::read_options(values);
  if (!derived.ok()) return process.fail(derived.status());
  orchestrator::Options& options = *derived;
  const auto settings = order_routes::SettingsWatch::start(
      values.text("shop-settings"), options.payments.provider, process.clock());
  if (!settings.ok()) return process.fail(settings.status());
  (*settings)->add_monitoring(process.readiness(), process.metrics());
  options.runner.settings = &(*settings)->settings();
  const auto load_key = [&values] {
    return keys::load_platform_key(values.text("key-file"), keys::IfMissing::kFail);
  };
  auto key = load_key();
  if (!key.ok()) return process.fail(key.status());
  keys::KeyRing keys(*std::move(key), process.clock());
  const process::KeyWatch key_watch([&] {
    auto reloaded = load_key();
    return reloaded.ok() ? keys.replace(*std::move(reloaded)) : reloaded.status();
  });
  process.readiness().add_warning("platform_key", [&key_watch] { return key_watch.issue(); });
  process.metrics().export_gauge(
      "bookstore_platform_key_newest_version", "Newest version of the platform key that is loaded.",
      {}, [&keys] { return static_cast<double>(keys.current()->versions().back().number); });
  const auto admin_token = options.load_admin_token();
  if (!admin_token.ok()) return process.fail(admin_token.status());
  if (const auto status = process.start(); !status.ok()) return process.fail(status);
  std::optional<postgres::SharedPool> shared_pool;
  if (!process::wait_for_database(process, postgres::ConnectionShare::kOrchestrator, shared_pool))
    return 0;
  orchestrator::Backends backends(options, keys, *admin_token, process.readiness(), process.clock(),
                                  process.random(), process.metrics());
  const bool live = options.payments.provider == selling::PaymentProvider::kStripeLive;
  const going_live::ShopOptions shop{options.site.name, values.text("public-url"),
                                     options.mail.smtp.url};
  const auto open_shop = [&]() -> absl::Status {
    BOOKSTORE_RETURN_IF_ERROR(orchestrator::check_platform_key(backends.pool, *keys.current()));
    if (live) {
      BOOKSTORE_ASSIGN_OR_RETURN(const auto changes, going_live::prepare(backends.pool, shop));
      for (const std::string& change : changes)
        telemetry::log(telemetry::Level::kWarning, "going_live", {{"reason", change}});
    } else {
      BOOKSTORE_RETURN_IF_ERROR(going_live::check_trial_mode(backends.pool));
    }
    return backends.operator_access ? backends.operator_access->start() : absl::OkStatus();
  };
  if (const auto exit_code = process::run_database_step(process, open_shop)) return *exit_code;
  if (live) {
    process.readiness().add_warning("live_mode",
                                    [shop] { return going_live::missing_options(shop); });
  }
  const process::KeyWatch token_watch([&] {
    const auto token = options.load_admin_token();
    if (token.ok() && token->has_value()) backends.operator_access->set_file_token(**token);
    return token.status();
  });
  process.readiness().add_warning("admin_token", [&token_watch] { return token_watch.issue(); });
  base::PeriodicTask utc_offset;
  utc_offset.start({.thread_name = "utc-offset"}, [&](const std::stop_token&) {
    return publish_utc_offset(options.runner.settings->current()->time_zone, backends.pool);
  });
  backends.forced_breakers.start_polling();
  backends.export_metrics(process.metrics());
  export_supervisor_heartbeat(values.text("logs"), process.metrics());
  postgres::HealthProbe probe(
      backends.pool,
      {.trial_write = {"SELECT orders.try_writes(), payment.try_writes_as_owner()"}});
  process::add_database_checks(process, probe);
  process.readiness().add_warning("checkouts",
                                  [&backends] { return backends.runner.overload_warning(); });
  process.readiness().add_warning("client addresses",
                                  [&backends] { return backends.runner.client_address_warning(); });
  process.readiness().add_warning(
      "breakers", [&backends] { return orchestrator::forced_open_warning(backends.policies); });
  process.readiness().add_warning("retention",
                                  [&backends] { return backends.retention.pause_reason(); });
  backends.backup.start();
  backends.backup.export_metrics(process.metrics());
  process.readiness().add_warning("backup", [&backends] { return backends.backup.issue(); });
  if (const base::HealthIssue issue = backends.backup.issue(); issue.code == "none")
    telemetry::log(telemetry::Level::kWarning, "backup_missing", {{"reason", issue.reason}});
  orchestrator::ClusterMonitor monitor(backends.pool, backends.executor, process.clock());
  monitor.poll(/*with_orders=*/false);  // the cluster id must be known before the first checkout
  monitor.start();
  monitor.export_metrics(process.metrics());
  orchestrator::DependencyProbes checks(backends.dependencies(), process.readiness(),
                                        process.clock());
  checks.export_metrics(process.metrics());
  const covers::Fetcher covers(backends.pool, process.clock(), {.may_connect = covers::is_public});
  const auto compose_mail = [mailer = backends.mailer()](postgres::Pool& pool,
                                                         const outbox::Message& message) {
    return mailer.compose(pool, message, fulfilment_routes::OrderLink::kValid);
  };
  const outbox::Relay relay(*database, options.mail.smtp, compose_mail, keys, process.clock(),
                            [&] { return options.runner.settings->current()->mail_paid_orders; });
  relay.export_metrics(process.metrics());
  process.readiness().add_warning("mail", [&relay] { return relay.mail_issue(); });
  http::Router router;
  orchestrator::Gateway gateway(router, backends.gateway_config(), options.limits,
                                process.metrics());
  api::Routes routes = backends.api_routes(process.readiness(), process.metrics());
  std::shared_ptr<const catalogue_routes::WebPages> pages;
  const catalogue_routes::Storefront storefront = backends.storefront();
  if (!values.text("pages").empty()) {
    auto loaded = orchestrator::add_static_files(routes, values.text("pages"));
    if (!loaded.ok()) return process.fail(loaded.status());
    pages = std::make_shared<const catalogue_routes::WebPages>(*std::move(loaded));
    catalogue_routes::add_page_routes(routes, storefront, pages);
  }
  gateway.serve(routes);
  if (pages) catalogue_routes::add_error_pages(router, storefront, pages);
  orchestrator::add_base_path(router, options.site.url.base_path);
  http::Server::Config server_config = options.server_config();
  server_config.body_limit_override = gateway.body_limits();
  http::Server server(std::move(server_config), router, process.clock(), process.random(),
                      &process.metrics());
  const auto port = server.start();
  if (!port.ok()) return process.fail(port.status());
  backends.runner.start_workers();
  telemetry::log(telemetry::Level::kInfo, "listening", {{"port", std::to_string(*port)}});
  process.set_ready(true);
  const auto drain = [&](base::Deadline deadline) {
    backends.stop_subscriptions();
    backends.runner.stop_stock_waits();
    server.shutdown(deadline);
    // These must stop before the objects that their tasks use are destroyed.
    backends.database.stop();
    backends.catalogue_threads.stop();
    backends.quote_threads.stop();
  };
  return process.run_until_stopped(drain, [&server] { server.disable_keep_alive(); });
}
