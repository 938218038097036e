#include <algorithm>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/fraud/past_orders.h"
#include "cli/operators/record_command.h"
#include "cli/orders/order_text.h"
#include "fraud_detection/evaluation/backtest.h"
#include "fraud_detection/learning/model_file.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

using fraud_detection::store::StoredModel;

struct FraudModelArguments {
  PastOrderOptions input;
  std::string version;
  std::filesystem::path file;
  bool force = false;
};

absl::StatusOr<std::vector<StoredModel>> read_stored_models(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  return fraud_detection::store::read_models(*pool, shop.deadline());
}

// Returns an empty string if no model is in `state`.
std::string version_in_state(const std::vector<StoredModel>& models,
                             contracts::fraud::ModelState state) {
  const auto model = std::ranges::find(models, state, &StoredModel::state);
  return model == models.end() ? "" : model->version;
}

// Likewise for the response of GET /admin/v1/fraud/models.
std::string version_in_state(const json::Value& page, const std::string& state) {
  for (const json::Value& model : field_list(page, "/items")) {
    if (field_text(model, "/state") == state) return field_text(model, "/version");
  }
  return "";
}

absl::Status store_shadow_model(Shop& shop, const fraud_detection::Model& model,
                                const std::string& action) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  const absl::Status status = fraud_detection::store::add_shadow_model(
      *pool, model.version, fraud_detection::write_model(model), command_actor(), shop.deadline());
  record_command(pool->conninfo(), action, model.version, status.ok());
  return status;
}

constexpr char kNoShadowModel[] =
    "there is no shadow model; train or import one, or give a VERSION";
constexpr char kShadowAdvice[] =
    "It runs in shadow mode and affects no verdict. Compare it with 'fraud backtest', then "
    "activate it with 'fraud promote'.";

absl::StatusOr<fraud_detection::Model> train_on_past_orders(const FraudModelArguments& arguments,
                                                            PastOrders& past) {
  const base::WallMs now_ms = base::SystemClock().wall_ms();
  const base::DurationMs delay_ms = arguments.input.label_delay_ms();
  // A file has its final labels. The shop's recent orders may still be charged back.
  const base::WallMs end_ms = past.pool == nullptr ? past.end_ms : now_ms - delay_ms;
  BOOKSTORE_ASSIGN_OR_RETURN(auto examples, past.read(arguments.input.period(end_ms), delay_ms));
  std::erase_if(examples, [](const auto& example) { return !example.outcome_known; });
  fraud_detection::TrainingOptions training = arguments.input.training;
  const base::CivilTime now = base::civil_from_wall(now_ms);
  training.version = !arguments.version.empty()
                         ? arguments.version
                         : absl::StrFormat("model-%d%02d%02d-%02d%02d%02d", now.year, now.month,
                                           now.day, now.hour, now.minute, now.second);
  const ShownStep step("training", 2, 4);
  auto model = fraud_detection::train(examples, training);
  if (!absl::IsFailedPrecondition(model.status()) || past.pool == nullptr || delay_ms == 0)
    return model;
  return absl::FailedPreconditionError(
      absl::StrCat(model.status().message(), " (orders since ", format_utc_date(end_ms),
                   " were not used, because they may still be charged back; see --label-delay)"));
}

Outcome fraud_train(Shop& shop, const FraudModelArguments& arguments) {
  if (!arguments.input.events.empty() && arguments.file.empty())
    return exit_error(kExitUsage, "--events: add --output FILE; 'fraud models import' stores it");
  BOOKSTORE_ASSIGN_OR_RETURN(PastOrders past, open_past_orders(shop, arguments.input));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, train_on_past_orders(arguments, past));
  const bool stored = arguments.file.empty();
  BOOKSTORE_RETURN_IF_ERROR(
      stored ? store_shadow_model(shop, model, "fraud_model.train")
             : base::write_file(arguments.file, fraud_detection::write_model(model)));
  for (const std::string& note : past.notes) terminal::Console(stderr).line(note);
  const auto& period = model.trained_on;
  return shop.print(
      json::Object{{"version", model.version},
                   {"stored", stored},
                   {"orders", period.orders},
                   {"frauds", period.frauds},
                   {"first_day", format_utc_date(period.first_ms)},
                   {"last_day", format_utc_date(period.last_ms)},
                   {"review_from", model.review_from},
                   {"reject_from", model.reject_from}},
      absl::StrFormat("Trained %s on %d orders with %d frauds, %s to %s.\nIt holds an order from a "
                      "fraud probability of %.3f and rejects it from %.3f.\n"
                      "A rejection becomes a review if it depends on the history of an e-mail, "
                      "address, recipient or network, because a stranger can enter those.\n%s",
                      model.version, period.orders, period.frauds, format_utc_date(period.first_ms),
                      format_utc_date(period.last_ms), model.review_from, model.reject_from,
                      stored ? kShadowAdvice : "Wrote " + arguments.file.string() + "."));
}

std::string training_text(const json::Value& model) {
  if (const std::string error = field_text(model, "/error"); !error.empty())
    return "invalid: " + error;
  return absl::StrFormat(
      "%d orders, %d frauds, until %.10s", field_number(model, "/trained_on/orders"),
      field_number(model, "/trained_on/frauds"), field_text(model, "/trained_on/until"));
}

Outcome fraud_models_list(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page, require_list(shop.get("/fraud/models")));
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& model : field_list(page, "/items")) {
    rows.push_back({{field_text(model, "/version")},
                    {field_text(model, "/state")},
                    {field_local_time(model, "/created_at")},
                    {field_text(model, "/created_by")},
                    {training_text(model)}});
  }
  std::string text = rows.empty()
                         ? "There are no models; 'fraud train' makes one.\n"
                         : terminal::format_table(
                               {"version", "state", "created", "by", "trained on"}, rows, false);
  const std::string active = version_in_state(page, "active");
  text += active.empty() ? "The rules determine verdicts." : "The active model is " + active + ".";
  return shop.print(page, text);
}

Outcome fraud_models_export(Shop& shop, const FraudModelArguments& arguments) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(shop));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, find_stored_model(models, arguments.version));
  std::fputs(fraud_detection::write_model(model).c_str(), stdout);
  return absl::OkStatus();
}

Outcome fraud_models_import(Shop& shop, const FraudModelArguments& arguments) {
  BOOKSTORE_RETURN_IF_ERROR(shop.pool().status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, fraud_detection::read_model(arguments.file));
  BOOKSTORE_RETURN_IF_ERROR(store_shadow_model(shop, model, "fraud_model.import"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(shop));
  const bool active =
      version_in_state(models, contracts::fraud::MODEL_STATE_ACTIVE) == model.version;
  return shop.print(
      json::Object{{"version", model.version}, {"state", active ? "active" : "shadow"}},
      active ? model.version + " is already the active model."
             : "Imported " + model.version + ". " + kShadowAdvice);
}

absl::StatusOr<json::Value> promote_if_better(Shop& shop, std::string version) {
  if (version.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page, require_list(shop.get("/fraud/models")));
    version = version_in_state(page, "shadow");
  }
  if (version.empty()) return absl::NotFoundError(kNoShadowModel);
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, shop.admin());
  client->allow_slow_responses();
  const auto response =
      client->post("/fraud/models/" + http::percent_encode(version) + "/promote", {}, "");
  if (!response.ok() || response->status != 409) return body_of(response);
  return absl::FailedPreconditionError(problem_message(response->body) +
                                       "; --force skips the comparison");
}

// Uses the database, because no token is allowed to skip the comparison.
absl::StatusOr<json::Value> force_promotion(Shop& shop, std::string version) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(shop));
  if (version.empty()) version = version_in_state(models, contracts::fraud::MODEL_STATE_SHADOW);
  if (version.empty()) return absl::NotFoundError(kNoShadowModel);
  BOOKSTORE_RETURN_IF_ERROR(find_stored_model(models, version).status());
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  const auto previous = fraud_detection::store::promote_model(*pool, version, shop.deadline());
  record_command(pool->conninfo(), "fraud_model.force_promote", version, previous.ok());
  BOOKSTORE_RETURN_IF_ERROR(previous.status());
  json::Object result{{"version", version}, {"previous_version", nullptr}, {"comparison", nullptr}};
  if (!previous->empty()) result["previous_version"] = *previous;
  return json::Value(std::move(result));
}

Outcome fraud_promote(Shop& shop, const FraudModelArguments& arguments) {
  const auto promote = arguments.force ? force_promotion : promote_if_better;
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value result, promote(shop, arguments.version));
  const std::string comparison = field_text(result, "/comparison");
  return shop.print(result, absl::StrCat(comparison, comparison.empty() ? "" : ".\n",
                                         field_text(result, "/version"),
                                         " is active. 'fraud demote' returns to the rules."));
}

Outcome fraud_demote(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value result, shop.post("/fraud/models/demote"));
  const std::string previous = field_text(result, "/previous_version");
  return shop.print(result, (previous.empty() ? "No model was active" : "Retired " + previous) +
                                ". The rules determine verdicts.");
}

void add_fraud_train(CommandLine& line, CLI::App* fraud, FraudModelArguments& arguments) {
  CLI::App& command =
      *line.add(fraud, "train", "Train a model, which runs in shadow mode", kUsesDatabase,
                [&](Shop& shop) { return fraud_train(shop, arguments); });
  arguments.input.declare(command);
  command.add_option("--name", arguments.version, "version of the model (default: from the time)")
      ->type_name("VERSION");
  command.add_option("-o,--output", arguments.file, "write a model file instead of storing it")
      ->type_name("FILE");
  command.footer(absl::StrCat(
      "Fits a regularised, calibrated logistic regression. It needs ",
      fraud_detection::kTrainingFraudsMin,
      " confirmed frauds among the\n"
      "orders that are older than the label delay. The new model replaces the shadow model.\n"
      "'fraud backtest --help' describes the file of events.\n\n"
      "Example:\n"
      "  ./bookstore fraud train --label-delay 60d --reviews-per-day 5"));
}

void add_fraud_models(CommandLine& line, CLI::App* fraud, FraudModelArguments& arguments) {
  CLI::App* const models =
      line.add(fraud, "models", "List, export and import models", kUsesApi, fraud_models_list);
  line.add(models, "list", "List the models (default)", kUsesApi, fraud_models_list);
  line.add(models, "export", "Print a model's file", kUsesDatabase,
           [&](Shop& shop) { return fraud_models_export(shop, arguments); })
      ->add_option("version", arguments.version, "version of the model")
      ->required()
      ->type_name("VERSION");
  line.add(models, "import", "Store a model file as the shadow model", kUsesDatabase,
           [&](Shop& shop) { return fraud_models_import(shop, arguments); })
      ->add_option("file", arguments.file, "JSON from 'fraud models export' or 'fraud train'")
      ->required()
      ->type_name("FILE");
  models->footer(
      "To change a model's thresholds, export it, edit review_from, reject_from and version, and\n"
      "import it. An invalid file changes nothing.");
}

void add_fraud_promote(CommandLine& line, CLI::App* fraud, FraudModelArguments& arguments) {
  CLI::App& command = *line.add(
      fraud, "promote", "Let a model determine verdicts", kUsesApi | kDatabase, [&](Shop& shop) {
        if (arguments.force && (line.has_option("url") || line.has_option("token-file")))
          throw CLI::ExcludesError("--force", "--url and --token-file");
        return fraud_promote(shop, arguments);
      });
  command.add_option("version", arguments.version, "model to promote (default: the shadow model)")
      ->type_name("VERSION");
  command.add_flag("--force", arguments.force,
                   "skip the comparison with the current scorer; uses the database");
  command.footer(absl::StrCat(
      "The orders after the model's training period must include ",
      fraud_detection::kPromotionFraudsMin,
      " confirmed frauds. On them,\n"
      "the model needs a higher average precision than the current scorer, and no higher cost.\n"
      "The change applies within a few seconds."));
}

}  // namespace

void add_fraud_model_commands(CommandLine& line, CLI::App* fraud) {
  auto& arguments = line.make<FraudModelArguments>();
  add_fraud_train(line, fraud, arguments);
  add_fraud_models(line, fraud, arguments);
  add_fraud_promote(line, fraud, arguments);
  line.add(fraud, "demote", "Retire the active model and return to the rules", kUsesApi,
           fraud_demote);
}

}  // namespace bookstore::cli
