#include <algorithm>
#include <cstdio>
#include <memory>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/fraud/fraud_command.h"
#include "cli/fraud/past_orders.h"
#include "cli/operators/record_command.h"
#include "fraud_detection/evaluation/backtest.h"
#include "fraud_detection/learning/model_file.h"
#include "json/json.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

using fraud_detection::store::StoredModel;

struct FraudModelArguments {
  PastOrderOptions input;
  std::string version;
  std::filesystem::path file;
  bool force = false;
};
using FraudModelArgumentsPtr = std::shared_ptr<FraudModelArguments>;

void print_model_result(const FraudModelArguments& arguments, const json::Object& result,
                        const std::string& text) {
  terminal::Console(stdout).line(arguments.input.shop.as_json ? json::write(result) : text);
}

json::Value text_or_null(const std::string& text) {
  return text.empty() ? json::Value(nullptr) : json::Value(text);
}

const char* stored_model_state(const StoredModel& model) {
  if (model.state == contracts::fraud::MODEL_STATE_ACTIVE) return "active";
  return model.state == contracts::fraud::MODEL_STATE_SHADOW ? "shadow" : "retired";
}

// Returns an empty string if no model is in `state`.
std::string version_in_state(const std::vector<StoredModel>& models,
                             contracts::fraud::ModelState state) {
  const auto model = std::ranges::find(models, state, &StoredModel::state);
  return model == models.end() ? "" : model->version;
}

absl::StatusOr<std::vector<StoredModel>> read_stored_models(postgres::Pool& pool) {
  return fraud_detection::store::read_models(pool, fraud_store_deadline(pool));
}

absl::Status store_shadow_model(postgres::Pool& pool, const fraud_detection::Model& model,
                                const std::string& action) {
  const absl::Status status = fraud_detection::store::add_shadow_model(
      pool, model.version, fraud_detection::write_model(model), command_actor(),
      fraud_store_deadline(pool));
  record_command(pool.conninfo(), action, model.version, status.ok());
  return status;
}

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

absl::Status fraud_train(const FraudModelArguments& arguments, PastOrders& past) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, train_on_past_orders(arguments, past));
  const bool stored = arguments.file.empty();
  BOOKSTORE_RETURN_IF_ERROR(
      stored ? store_shadow_model(*past.pool, model, "fraud_model.train")
             : base::write_file(arguments.file, fraud_detection::write_model(model)));
  for (const std::string& note : past.notes) terminal::Console(stderr).line(note);
  const auto& period = model.trained_on;
  print_model_result(
      arguments,
      {{"version", model.version},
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
  return absl::OkStatus();
}

absl::Status fraud_models_list(const FraudModelArguments& arguments, PastOrders& past) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(*past.pool));
  json::Array items;
  std::vector<std::vector<terminal::Cell>> rows;
  for (const StoredModel& stored : models) {
    const auto model = fraud_detection::parse_model(stored.document);
    const std::string error = base::str(model.status().message());
    items.push_back(json::Object{{"version", stored.version},
                                 {"state", stored_model_state(stored)},
                                 {"created_by", stored.created_by},
                                 {"created_at", base::format_rfc3339(stored.created_at_ms)},
                                 {"error", text_or_null(error)}});
    rows.push_back(
        {{stored.version},
         {stored_model_state(stored)},
         {terminal::format_local_time(stored.created_at_ms)},
         {stored.created_by},
         {model.ok() ? absl::StrFormat("%d orders, %d frauds, until %s", model->trained_on.orders,
                                       model->trained_on.frauds,
                                       format_utc_date(model->trained_on.last_ms))
                     : "invalid: " + error}});
  }
  std::string text = rows.empty()
                         ? "There are no models; 'fraud train' makes one.\n"
                         : terminal::format_table(
                               {"version", "state", "created", "by", "trained on"}, rows, false);
  const std::string active = version_in_state(models, contracts::fraud::MODEL_STATE_ACTIVE);
  text += active.empty() ? "The rules determine verdicts." : "The active model is " + active + ".";
  print_model_result(arguments, {{"items", std::move(items)}}, text);
  return absl::OkStatus();
}

absl::Status fraud_models_export(const FraudModelArguments& arguments, PastOrders& past) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(*past.pool));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, find_stored_model(models, arguments.version));
  std::fputs(fraud_detection::write_model(model).c_str(), stdout);
  return absl::OkStatus();
}

absl::Status fraud_models_import(const FraudModelArguments& arguments, PastOrders& past) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, fraud_detection::read_model(arguments.file));
  BOOKSTORE_RETURN_IF_ERROR(store_shadow_model(*past.pool, model, "fraud_model.import"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(*past.pool));
  const bool active =
      version_in_state(models, contracts::fraud::MODEL_STATE_ACTIVE) == model.version;
  print_model_result(arguments,
                     {{"version", model.version}, {"state", active ? "active" : "shadow"}},
                     active ? model.version + " is already the active model."
                            : "Imported " + model.version + ". " + kShadowAdvice);
  return absl::OkStatus();
}

// Returns the comparison's result, or FailedPrecondition unless `candidate` is better.
absl::StatusOr<std::string> compare_with_current(const fraud_detection::Model& candidate,
                                                 const std::vector<StoredModel>& models,
                                                 PastOrders& past) {
  const auto active =
      find_stored_model(models, version_in_state(models, contracts::fraud::MODEL_STATE_ACTIVE));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto orders,
                             past.read({.from_ms = candidate.trained_on.last_ms + 1}, 0));
  if (!past.rules_mismatch.empty()) return absl::FailedPreconditionError(past.rules_mismatch);
  const auto check = fraud_detection::check_promotion(orders, candidate, past.rules,
                                                      active.ok() ? &*active : nullptr);
  if (check.passed) return check.explanation;
  return absl::FailedPreconditionError(check.explanation + "; --force promotes it regardless");
}

absl::Status fraud_promote(const FraudModelArguments& arguments, PastOrders& past) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, read_stored_models(*past.pool));
  const std::string version = arguments.version.empty()
                                  ? version_in_state(models, contracts::fraud::MODEL_STATE_SHADOW)
                                  : arguments.version;
  if (version.empty())
    return absl::NotFoundError("there is no shadow model; train or import one, or give a VERSION");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto model, find_stored_model(models, version));
  std::string comparison;
  if (!arguments.force &&
      version != version_in_state(models, contracts::fraud::MODEL_STATE_ACTIVE)) {
    BOOKSTORE_ASSIGN_OR_RETURN(comparison, compare_with_current(model, models, past));
  }
  const auto previous =
      fraud_detection::store::promote_model(*past.pool, version, fraud_store_deadline(*past.pool));
  record_command(past.pool->conninfo(),
                 arguments.force ? "fraud_model.force_promote" : "fraud_model.promote", version,
                 previous.ok());
  BOOKSTORE_RETURN_IF_ERROR(previous.status());
  print_model_result(arguments,
                     {{"version", version},
                      {"previous_version", text_or_null(*previous)},
                      {"comparison", text_or_null(comparison)}},
                     absl::StrCat(comparison, comparison.empty() ? "" : ".\n", version,
                                  " is active. 'fraud demote' returns to the rules."));
  return absl::OkStatus();
}

absl::Status fraud_demote(const FraudModelArguments& arguments, PastOrders& past) {
  const auto previous =
      fraud_detection::store::demote_model(*past.pool, fraud_store_deadline(*past.pool));
  record_command(past.pool->conninfo(), "fraud_model.demote", previous.value_or(""), previous.ok());
  BOOKSTORE_RETURN_IF_ERROR(previous.status());
  print_model_result(arguments, {{"previous_version", text_or_null(*previous)}},
                     (previous->empty() ? "No model was active" : "Retired " + *previous) +
                         ". The rules determine verdicts.");
  return absl::OkStatus();
}

using FraudModelWork = absl::Status (*)(const FraudModelArguments&, PastOrders&);

int run_model_work(const FraudModelArguments& arguments, FraudModelWork work) {
  return with_past_orders(arguments.input, std::bind_front(work, std::cref(arguments)));
}

CLI::App& add_model_command(CLI::App& parent, const std::string& name, const std::string& summary,
                            const FraudModelArgumentsPtr& arguments, int& exit_code,
                            FraudModelWork work) {
  CLI::App& command = *parent.add_subcommand(name, summary);
  arguments->input.shop.declare(command);
  command.callback([=, &exit_code] { exit_code = run_model_work(*arguments, work); });
  return command;
}

void add_fraud_train(CLI::App& fraud, const FraudModelArgumentsPtr& arguments, int& exit_code) {
  CLI::App& command = *fraud.add_subcommand("train", "Train a model, which runs in shadow mode");
  arguments->input.declare(command);
  command.add_option("--name", arguments->version, "version of the model (default: from the time)")
      ->type_name("VERSION");
  command.add_option("-o,--output", arguments->file, "write a model file instead of storing it")
      ->type_name("FILE");
  command.callback([arguments, &exit_code] {
    if (!arguments->input.events.empty() && arguments->file.empty())
      throw CLI::ValidationError("--events", "add --output FILE; 'fraud models import' stores it");
    exit_code = run_model_work(*arguments, fraud_train);
  });
  command.footer(absl::StrCat(
      "Fits a regularised, calibrated logistic regression. It needs ",
      fraud_detection::kTrainingFraudsMin,
      " confirmed frauds among the\n"
      "orders that are older than the label delay. The new model replaces the shadow model.\n"
      "'fraud backtest --help' describes the file of events. Exit codes: 0 success, 1 failure.\n\n"
      "Example:\n"
      "  ./bookstore fraud train --label-delay 60 --reviews-per-day 5"));
}

void add_fraud_models(CLI::App& fraud, const FraudModelArgumentsPtr& arguments, int& exit_code) {
  CLI::App& models = add_model_command(fraud, "models", "List, export and import models", arguments,
                                       exit_code, fraud_models_list);
  models.require_subcommand(0, 1);
  models.callback([&models, arguments, &exit_code] {
    if (models.get_subcommands().empty()) exit_code = run_model_work(*arguments, fraud_models_list);
  });
  add_model_command(models, "list", "List the models (default)", arguments, exit_code,
                    fraud_models_list);
  add_model_command(models, "export", "Print a model's file", arguments, exit_code,
                    fraud_models_export)
      .add_option("version", arguments->version, "version of the model")
      ->required()
      ->type_name("VERSION");
  add_model_command(models, "import", "Store a model file as the shadow model", arguments,
                    exit_code, fraud_models_import)
      .add_option("file", arguments->file, "JSON from 'fraud models export' or 'fraud train'")
      ->required()
      ->type_name("FILE");
  models.footer(
      "To change a model's thresholds, export it, edit review_from, reject_from and version, and\n"
      "import it. An invalid file changes nothing. Exit codes: 0 success, 1 failure.");
}

void add_fraud_promote(CLI::App& fraud, const FraudModelArgumentsPtr& arguments, int& exit_code) {
  CLI::App& command = add_model_command(fraud, "promote", "Let a model determine verdicts",
                                        arguments, exit_code, fraud_promote);
  command.add_option("version", arguments->version, "model to promote (default: the shadow model)")
      ->type_name("VERSION");
  command.add_flag("--force", arguments->force, "skip the comparison with the current scorer");
  arguments->input.declare_current_rules(command);
  command.footer(absl::StrCat(
      "The orders after the model's training period must include ",
      fraud_detection::kPromotionFraudsMin,
      " confirmed frauds. On them,\n"
      "the model needs a higher average precision than the current scorer, and no higher cost.\n"
      "The change applies within a few seconds. Exit codes: 0 promoted, 1 refused or failed."));
}

}  // namespace

void add_fraud_model_commands(CLI::App& fraud, int& exit_code) {
  const auto arguments = std::make_shared<FraudModelArguments>();
  add_fraud_train(fraud, arguments, exit_code);
  add_fraud_models(fraud, arguments, exit_code);
  add_fraud_promote(fraud, arguments, exit_code);
  add_model_command(fraud, "demote", "Retire the active model and return to the rules", arguments,
                    exit_code, fraud_demote);
}

}  // namespace bookstore::cli
