// Entry point of the suggestions service, which recommends books for a cart, a page or a customer
// from their content and from purchase history.
#include "base/installation.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "postgres/health_probe.h"
#include "process/clock_host.h"
#include "process/database_options.h"
#include "process/process.h"
#include "rpc/clean_up.h"
#include "suggestions/purchases/purchase_follower.h"
#include "suggestions/service.h"
#include "suggestions/vectors/models.h"
#include "suggestions/vectors/store.h"
#include "telemetry/log.h"

namespace {

using namespace bookstore;
constexpr base::DurationMs kStartupTimeoutMs = 10'000;

// Returns the error, or "" on success or if `folder` is empty. Search works without this model, so
// an error does not stop the service.
std::string load_multilingual(suggestions::Models& models, const std::string& folder,
                              const std::string& precision) {
  const absl::Status status =
      folder.empty() ? absl::OkStatus() : models.load_multilingual(folder, precision);
  if (status.ok()) return "";
  std::string error = base::describe(status);
  telemetry::log(telemetry::Level::kError, "multilingual_model_failed", {{"error", error}});
  return error;
}

int run(int argc, char** argv) {
  process::Program program = configuration::program_of(configuration::kSuggestions);
  process::Option& model_option = program.options.declaration("model");
  model_option.default_value = base::installed_data("model").string();
  model_option.required = model_option.default_value.empty();
  process::Process process(std::move(program), argc, argv);
  if (const auto exit_code = process.parse()) return *exit_code;
  const process::Options& options = process.options();
  const auto database = process::configure_database(process);
  if (!database.ok()) return process.fail(database.status());
  const std::string multilingual_folder = options.text("multilingual-model");
  const std::string precision = options.text("precision");
  // One connection per worker thread, plus one each for the indexers, the purchase follower and the
  // health probe.
  const size_t indexers = multilingual_folder.empty() ? 1 : 2;
  postgres::Pool pool({*database, options.size("threads") + indexers + 2}, process.clock());
  if (const auto status = process.start(); !status.ok()) return process.fail(status);
  std::optional<postgres::SharedPool> shared_pool;
  if (!process::wait_for_database(process, postgres::ConnectionShare::kOther, shared_pool))
    return 0;
  postgres::HealthProbe probe(pool, {});
  const auto models = suggestions::Models::load(
      {options.text("model"), options.flag("own-model"), options.text("model-revision"), precision},
      options.text("previous-model"), pool, *database);
  if (!models.ok()) return process.fail(models.status());
  const std::string multilingual_error =
      load_multilingual(**models, multilingual_folder, precision);
  suggestions::ServedModel* const multilingual = (*models)->multilingual();
  suggestions::ServedModel& model = (*models)->current();
  suggestions::Store store(pool, model.revision());
  const auto check_pgvector = [&] {
    return store.check_pgvector(options.text("accept-pgvector"),
                                base::Deadline::after(process.clock(), kStartupTimeoutMs));
  };
  if (const auto exit_code = process::run_database_step(process, check_pgvector)) return *exit_code;
  suggestions::Indexer indexer((*models)->indexer_config(), store, model.encoder(), process.clock(),
                               process.metrics());
  std::optional<suggestions::Indexer> multilingual_indexer;
  suggestions::SearchService::Config search_config;
  if (multilingual != nullptr) {
    multilingual_indexer.emplace((*models)->multilingual_indexer_config(), multilingual->store(),
                                 multilingual->encoder(), process.clock(), process.metrics());
    search_config.multilingual_model =
        multilingual->for_queries([&] { return multilingual_indexer->complete(); });
  }
  suggestions::SearchService search(
      search_config, (*models)->for_queries([&indexer] { return indexer.complete(); }),
      process.clock(), process.metrics());
  suggestions::PurchaseFollower follower({*database}, pool, process.clock(), process.metrics());
  suggestions::Service service(
      {.orders_max = options.size("orders-max"),
       .multilingual_store = multilingual != nullptr ? &multilingual->store() : nullptr},
      store, {pool, store, (*models)->current().settings().unrelated_cosine}, process.clock(),
      process.metrics());
  checkers::OrderRegistry ledger(process::registry_config(options, "suggestions"), process.clock());
  rpc::Server server({.listen = process.listen(),
                      .threads = options.size("threads"),
                      .can_serve = [&probe] { return probe.reachable(); }},
                     process.clock(), &ledger);
  service.register_on(server);
  search.register_on(server);
  rpc::add_clean_up(server, ledger, process.metrics(),
                    [&](const auto& id, auto epoch) { service.forget(id, epoch); });
  server.export_metrics(process.metrics());
  process::Readiness& readiness = process.readiness();
  process::add_database_checks(process, probe);
  readiness.add_check(
      "index", [&] { return indexer.lag_reason() + model.check_error(); }, /*required=*/false);
  readiness.add_check(
      "purchases", [&] { return follower.lag_reason(); }, /*required=*/false);
  if (!multilingual_folder.empty()) {
    const auto issue = [&] {
      if (multilingual == nullptr) return "the model is not in use: " + multilingual_error;
      return multilingual_indexer->lag_reason() + multilingual->check_error();
    };
    readiness.add_check("multilingual_index", issue, /*required=*/false);
  }
  if (const auto port = server.start(); !port.ok()) return process.fail(port.status());
  indexer.start();
  if (multilingual_indexer) multilingual_indexer->start();
  follower.start();
  process.set_ready(true);
  return process.run_until_stopped([&](base::Deadline deadline) { server.shutdown(deadline); });
}
}  // namespace

int main(int argc, char** argv) {
  return run(argc, argv);
}
