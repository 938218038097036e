#include "cli/fraud/past_orders.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "fraud_detection/learning/model_file.h"
#include "fraud_detection/rules_file.h"
#include "fraud_detection/store/examples.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

using fraud_detection::kDayMs;

CLI::Option* add_date_option(CLI::App& command, const std::string& name,
                             const std::function<void(base::WallMs)>& store,
                             const std::string& description) {
  const auto parse = [name, store](const std::string& text) {
    const auto time_ms = terminal::parse_local_time(text + " 00:00Z");
    if (!time_ms || *time_ms < 0)
      throw CLI::ValidationError(name, "expected a date such as 2026-03-14");
    store(*time_ms);
  };
  return command.add_option_function<std::string>(name, parse, description)->type_name("DATE");
}

void add_cost_options(CLI::App& command, fraud_detection::TrainingOptions& training) {
  // CLI::Range accepts NaN.
  const auto range_error = [](const std::string& text) {
    double value = 0;
    return absl::SimpleAtod(text, &value) && value > 0 && value <= 1e6
               ? ""
               : "expected a number above 0 and up to 1000000";
  };
  const auto add = [&](const char* name, double& value, const char* description) {
    return command.add_option(name, value, description)
        ->check(CLI::Validator(range_error, ""))
        ->group("Costs, from which a model's thresholds follow");
  };
  for (CLI::Option* const cost :
       {add("--review-cost", training.review_cost_euros, "cost of one manual review"),
        add("--chargeback-fee", training.chargeback_fee_euros, "cost of a fraud beyond its amount"),
        add("--rejection-cost", training.false_rejection_cost_euros,
            "cost of rejecting a good order")}) {
    cost->capture_default_str()->type_name("EUROS");
  }
  add("--reviews-per-day", training.reviews_per_day_max, "review capacity (default: no limit)")
      ->type_name("N");
}

base::WallMs end_of_day_ms(base::WallMs time_ms) {
  return (time_ms / kDayMs + 1) * kDayMs;
}

absl::Status read_event_file(const PastOrderOptions& options, PastOrders& past) {
  std::optional<ShownStep> step(std::in_place, "reading events", 0, 4);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, learning::DataFile::read(options.events));
  BOOKSTORE_ASSIGN_OR_RETURN(past.events, fraud_detection::read_events(file, options.file));
  past.end_ms = end_of_day_ms(past.events.back().at_ms);
  step.reset();
  if (!fraud_detection::has_label_column(file))
    terminal::Console(stderr).line(file.name() +
                                   " has no column named fraud, so every order counts as good.");
  return absl::OkStatus();
}

}  // namespace

void PastOrderOptions::declare(CLI::App& command) {
  CLI::Option* const events_option =
      command.add_option("--events", events, "use a file of events instead of the shop's orders")
          ->type_name("FILE");
  add_date_option(
      command, "--start", [this](base::WallMs ms) { file.start_ms = ms; },
      "date from which the file's relative times count (default: 1970-01-01)")
      ->needs(events_option);
  const auto currency_error = [](const std::string& code) {
    return code.size() == 3 && std::ranges::all_of(code, absl::ascii_isupper)
               ? ""
               : "expected an ISO 4217 code such as EUR";
  };
  command.add_option("--currency", file.currency, "currency of a file that does not give one")
      ->capture_default_str()
      ->check(CLI::Validator(currency_error, ""))
      ->type_name("CODE")
      ->needs(events_option);
  add_date_option(
      command, "--from", [this](base::WallMs ms) { from_ms = ms; }, "first day (UTC) to use");
  command.add_option("--days", days, "number of days to use; without --from, the latest ones")
      ->check(CLI::Range(1, 36'500).description(""))
      ->type_name("N");
  add_duration(command, "--label-delay", given_label_delay_ms,
               "time until a fraud becomes known (default: 30d, or 7d with --events)",
               {.max = "365d", .default_unit = "d"});
  command
      .add_option("--current-rules", current_rules,
                  "rules file that the service runs (default: the built-in rules)")
      ->envname("BOOKSTORE_FRAUD_RULES")
      ->type_name("FILE");
  add_cost_options(command, training);
}

base::DurationMs PastOrderOptions::label_delay_ms() const {
  if (given_label_delay_ms >= 0) return given_label_delay_ms;
  return (events.empty() ? 30 : 7) * kDayMs;
}

fraud_detection::Period PastOrderOptions::period(base::WallMs end_ms) const {
  if (days == 0) return {from_ms.value_or(0), end_ms};
  if (from_ms) return {*from_ms, std::min(*from_ms + days * kDayMs, end_ms)};
  return {std::max<base::WallMs>(end_ms - days * kDayMs, 0), end_ms};
}

absl::StatusOr<std::vector<fraud_detection::Example>> PastOrders::read(
    fraud_detection::Period period, base::DurationMs label_delay_ms) {
  const ShownStep step(pool == nullptr ? "replaying events" : "reading orders", 1, 4);
  if (pool == nullptr) {
    return fraud_detection::replay(events, {.label_delay_ms = label_delay_ms,
                                            .rates = rules.rates,
                                            .from_ms = period.from_ms,
                                            .until_ms = period.until_ms});
  }
  const fraud_detection::store::OrderRange range{period.from_ms, period.until_ms};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto orders, fraud_detection::store::read_orders(*pool, range));
  if (orders.size() >= range.orders_max)
    notes.push_back(absl::StrCat("Only the latest ", orders.size(), " orders were read."));
  if (!orders.empty()) {
    const auto& latest = orders.back().assessment.active;
    if (!latest.by_model() && latest.version() != rules.version)
      rules_mismatch =
          absl::StrCat("the latest order was scored by ", latest.version(), ", not by ",
                       rules.version, "; pass the service's rules file in --current-rules");
  }
  return fraud_detection::store::examples_of(orders);
}

absl::StatusOr<PastOrders> open_past_orders(Shop& shop, const PastOrderOptions& options) {
  const auto rules = options.current_rules.empty()
                         ? fraud_detection::built_in_rules()
                         : fraud_detection::read_rules(options.current_rules);
  if (!rules.ok()) return rules.status();
  PastOrders past{.rules = *rules};
  if (options.events.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(past.pool, shop.pool());
    past.end_ms = end_of_day_ms(past.pool->clock().wall_ms());
  } else {
    BOOKSTORE_RETURN_IF_ERROR(read_event_file(options, past));
  }
  return past;
}

ShownStep::ShownStep(const std::string& description, uint64_t step, uint64_t steps) {
  console_.progress({.description = description, .done = step, .total = steps});
}

absl::StatusOr<fraud_detection::Model> find_stored_model(
    const std::vector<fraud_detection::store::StoredModel>& models, const std::string& version) {
  const auto stored =
      std::ranges::find(models, version, &fraud_detection::store::StoredModel::version);
  if (stored == models.end())
    return absl::NotFoundError("there is no model '" + version + "'; 'fraud models' lists them");
  auto model = fraud_detection::parse_model(stored->document);
  if (model.ok()) return model;
  return absl::DataLossError(
      absl::StrCat("the stored model '", version, "' is invalid: ", model.status().message()));
}

std::string format_utc_date(base::WallMs time_ms) {
  return base::format_rfc3339(time_ms).substr(0, 10);
}

}  // namespace bookstore::cli
