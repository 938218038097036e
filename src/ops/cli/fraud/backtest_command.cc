#include <algorithm>
#include <cstdio>
#include <span>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/fraud/backtest_report.h"
#include "cli/fraud/past_orders.h"
#include "fraud_detection/evaluation/baselines.h"
#include "fraud_detection/learning/model_file.h"
#include "fraud_detection/rules_file.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

using fraud_detection::kDayMs;

struct BacktestOptions {
  PastOrderOptions input;
  std::filesystem::path candidate_file;
  std::string candidate_version;
  int64_t train_days = 0;  // 0: no model is trained
  int64_t every_days = 0;  // 0: one test period
  bool skip_known_cards = false;
  size_t changes = 10;
  std::filesystem::path plot, baselines_plot;
};

// One run of `fraud backtest`.
class Backtest {
 public:
  Backtest(const Shop& shop, const BacktestOptions& options, PastOrders& past)
      : shop_(shop), options_(options), past_(past), current_{.rules = past.rules} {}

  absl::Status run() {
    if (past_.pool != nullptr) BOOKSTORE_RETURN_IF_ERROR(read_stored_models());
    if (!options_.candidate_file.empty()) BOOKSTORE_RETURN_IF_ERROR(read_candidate_file());
    return options_.every_days > 0 ? run_rolling() : run_once();
  }

 private:
  using Example = fraud_detection::Example;
  using Period = fraud_detection::Period;
  using Policy = fraud_detection::Policy;

  base::DurationMs label_delay_ms() const { return options_.input.label_delay_ms(); }

  // The time from the start of a training period to the start of its test period.
  base::DurationMs lead_ms() const {
    return options_.train_days == 0 ? 0 : options_.train_days * kDayMs + label_delay_ms();
  }

  absl::Status read_examples(Period tested) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        all_examples_,
        past_.read({training_period(tested).from_ms, tested.until_ms}, label_delay_ms()));
    return all_examples_.empty() ? absl::NotFoundError(no_orders_message()) : absl::OkStatus();
  }

  absl::Status run_once() {
    const Period period = options_.input.period(past_.end_ms);
    BOOKSTORE_RETURN_IF_ERROR(read_examples(period));
    BOOKSTORE_RETURN_IF_ERROR(test_period(period));
    BOOKSTORE_RETURN_IF_ERROR(write_plot(options_.plot, threshold_chart));
    BOOKSTORE_RETURN_IF_ERROR(write_plot(options_.baselines_plot, baseline_chart));
    print(backtest_json(report_), backtest_text(report_));
    return absl::OkStatus();
  }

  absl::Status run_rolling() {
    const std::optional<base::WallMs> given_ms = options_.input.from_ms;
    BOOKSTORE_RETURN_IF_ERROR(read_examples({given_ms.value_or(0), past_.end_ms}));
    const base::WallMs first_day_ms = all_examples_.front().at_ms / kDayMs * kDayMs;
    const base::DurationMs length_ms = options_.input.days * kDayMs;
    json::Array periods;
    std::vector<std::string> skipped;
    absl::Status status = absl::NotFoundError("the orders do not cover a whole test period");
    for (base::WallMs from_ms = given_ms.value_or(first_day_ms + lead_ms());
         from_ms + length_ms <= past_.end_ms; from_ms += options_.every_days * kDayMs) {
      status = test_period({from_ms, from_ms + length_ms});
      if (status.ok()) {
        periods.push_back(backtest_json(report_));
      } else {
        skipped.push_back(
            absl::StrCat("Skipped ", format_utc_date(from_ms), ": ", status.message(), "."));
      }
    }
    if (periods.empty()) return status;
    const json::Value result = rolling_json(periods, skipped);
    print(result, rolling_text(result));
    return absl::OkStatus();
  }

  void print(const json::Value& result, const std::string& text) const {
    std::fputs((shop_.as_json ? json::write(result) + "\n" : text).c_str(), stdout);
  }

  // Replaces `report_`.
  absl::Status test_period(Period period) {
    test_ = period;
    training_ = training_period(period);
    const auto first_from = [&](base::WallMs from_ms) {
      return std::ranges::lower_bound(all_examples_, from_ms, {}, &Example::at_ms);
    };
    examples_ = {first_from(training_.from_ms), first_from(test_.until_ms)};
    report_ = {.notes = past_.notes};
    BOOKSTORE_RETURN_IF_ERROR(select_orders());
    if (options_.train_days > 0) BOOKSTORE_RETURN_IF_ERROR(train_candidate());
    BOOKSTORE_RETURN_IF_ERROR(evaluate_scorers());
    add_notes();
    return absl::OkStatus();
  }

  absl::Status read_stored_models() {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto models,
                               fraud_detection::store::read_models(*past_.pool, shop_.deadline()));
    const bool shadow_is_candidate = options_.candidate_file.empty() && options_.train_days == 0;
    for (const auto& stored : models) {
      const bool active = stored.state == contracts::fraud::MODEL_STATE_ACTIVE;
      if (!active && !(shadow_is_candidate && stored.state == contracts::fraud::MODEL_STATE_SHADOW))
        continue;
      const auto model = find_stored_model(models, stored.version);
      if (!model.ok()) {
        past_.notes.push_back(absl::StrCat("Not used: ", model.status().message(), "."));
      } else if (active) {
        current_.model = *model;
      } else {
        set_candidate(*model);
      }
    }
    if (options_.candidate_version.empty()) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(auto model, find_stored_model(models, options_.candidate_version));
    set_candidate(std::move(model));
    return absl::OkStatus();
  }

  void set_candidate(fraud_detection::Model model) {
    candidate_name_ = model.version;
    candidate_ = Policy{.rules = past_.rules, .model = std::move(model)};
  }

  absl::Status read_candidate_file() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(options_.candidate_file));
    // The text is searched, because the error in a malformed file must come from the right parser.
    if (!absl::StrContains(text, "\"intercept\"") && !absl::StrContains(text, "\"terms\"")) {
      BOOKSTORE_ASSIGN_OR_RETURN(auto rules, fraud_detection::read_rules(options_.candidate_file));
      if (rules.rates != past_.rules.rates)
        past_.notes.emplace_back("Amounts were not converted again at the candidate's rates.");
      candidate_name_ = rules.version;
      if (current_.model) absl::StrAppend(&candidate_name_, " with ", current_.model->version);
      candidate_ = Policy{.rules = std::move(rules), .model = current_.model};
      return absl::OkStatus();
    }
    BOOKSTORE_ASSIGN_OR_RETURN(auto model, fraud_detection::read_model(options_.candidate_file));
    set_candidate(std::move(model));
    return absl::OkStatus();
  }

  Period training_period(Period tested) const {
    const base::WallMs from_ms = tested.from_ms - lead_ms();
    return {std::max<base::WallMs>(from_ms, 0),
            std::max<base::WallMs>(from_ms + options_.train_days * kDayMs, 0)};
  }

  // Returns the latest of the models' training periods that includes tested orders.
  std::optional<fraud_detection::Model> model_trained_on_test_orders() const {
    std::optional<fraud_detection::Model> latest;
    for (const Policy* const policy : {&current_, candidate_ ? &*candidate_ : &current_}) {
      if (!policy->model) continue;
      const auto& period = policy->model->trained_on;
      const bool overlaps = period.last_ms >= report_.orders.front()->at_ms &&
                            period.first_ms <= report_.orders.back()->at_ms;
      if (overlaps && (!latest || period.last_ms > latest->trained_on.last_ms))
        latest = policy->model;
    }
    return latest;
  }

  absl::Status select_orders() {
    report_.orders = fraud_detection::orders_in(examples_, test_);
    if (options_.skip_known_cards)
      fraud_detection::remove_known_cards(report_.orders,
                                          fraud_detection::orders_in(examples_, {}));
    if (report_.orders.empty()) return absl::NotFoundError(no_orders_message());
    const auto model = model_trained_on_test_orders();
    if (!model) return absl::OkStatus();
    const base::WallMs last_ms = model->trained_on.last_ms;
    if (options_.input.from_ms || options_.input.days > 0 ||
        report_.orders.back()->at_ms <= last_ms) {
      report_.notes.push_back(model->version +
                              " was trained on some of these orders, so its figures are too good.");
      return absl::OkStatus();
    }
    std::erase_if(report_.orders, [&](const Example* order) { return order->at_ms <= last_ms; });
    report_.notes.push_back("Only orders after the training period of " + model->version +
                            " were tested; --from selects others.");
    return absl::OkStatus();
  }

  std::string no_orders_message() const {
    if (past_.pool != nullptr) return "the shop has no scored orders in this period";
    return absl::StrCat("there are no events in this period; the file covers ",
                        format_utc_date(past_.events.front().at_ms), " to ",
                        format_utc_date(past_.events.back().at_ms), " (see --start)");
  }

  absl::Status train_candidate() {
    const ShownStep step("training", 2, 4);
    const std::string period =
        absl::StrCat(format_utc_date(training_.from_ms), " to ",
                     format_utc_date(std::max(training_.until_ms - 1, training_.from_ms)));
    auto model = fraud_detection::train(
        fraud_detection::training_examples(examples_, training_, test_.from_ms),
        options_.input.training);
    if (!model.ok()) {
      return {model.status().code(),
              absl::StrCat("cannot train on ", period, " with the labels known before ",
                           format_utc_date(test_.from_ms), ": ", model.status().message())};
    }
    report_.notes.push_back(absl::StrCat("The model was trained on ", model->trained_on.orders,
                                         " orders with ", model->trained_on.frauds, " frauds, ",
                                         period, ". It was not stored."));
    set_candidate(*std::move(model));
    return absl::OkStatus();
  }

  void add_baseline(const std::string& name, const fraud_detection::ScoreFunction& score_of) {
    report_.baselines.push_back({name, fraud_detection::ranking_quality(report_.orders, score_of)});
  }

  absl::Status evaluate_scorers() {
    const ShownStep step("evaluating", 3, 4);
    add_baseline("random", [](const Example&) { return 0.0; });
    add_baseline("amount alone", fraud_detection::score_by_amount);
    add_baseline("confirmed fraud alone", fraud_detection::score_by_confirmed_fraud);
    if (options_.train_days > 0 && past_.pool == nullptr) {
      BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<double> scores,
                                 fraud_detection::score_by_plain_regression(
                                     past_.events, training_, label_delay_ms(), test_.until_ms));
      // Both sequences have one element per event from the start of the training period.
      add_baseline(kPlainRegression, [&](const Example& order) {
        return scores[static_cast<size_t>(&order - examples_.data())];
      });
    }
    if (current_.model) {
      report_.baselines.push_back(
          {past_.rules.version + " alone",
           fraud_detection::evaluate(report_.orders, {.rules = past_.rules}).quality});
    }
    const auto test = [&](const Policy& policy, const std::string& name) {
      return BacktestReport::Tested{
          policy, name, fraud_detection::evaluate(report_.orders, policy, options_.input.training)};
    };
    report_.current = test(current_, current_.version() + " (current)");
    if (candidate_) report_.candidate = test(*candidate_, candidate_name_ + " (candidate)");
    report_.rule_hits =
        fraud_detection::count_rule_hits(report_.orders, report_.subject().policy.rules);
    report_.changes_listed_max = options_.changes;
    return absl::OkStatus();
  }

  void add_notes() {
    std::vector<std::string>& notes = report_.notes;
    if (!past_.rules_mismatch.empty()) notes.push_back("Warning: " + past_.rules_mismatch + ".");
    const fraud_detection::OrderCounts counts = fraud_detection::count_orders(report_.orders);
    if (!report_.current.evaluation.quality)
      notes.emplace_back("The ranking cannot be measured without both frauds and good orders.");
    if (const size_t unknown = counts.orders - counts.frauds - counts.good; unknown > 0)
      notes.push_back(
          absl::StrCat("Held orders without a label are neither frauds nor good: ", unknown, "."));
    if (past_.pool == nullptr) return;
    const base::WallMs settled_ms = past_.pool->clock().wall_ms() - label_delay_ms();
    const auto recent = std::ranges::count_if(report_.orders, [&](const Example* order) {
      return order->outcome_known && !order->fraud && order->at_ms > settled_ms;
    });
    if (recent > 0)
      notes.push_back(absl::StrCat(
          "Good orders within the label delay may still be charged back: ", recent, "."));
  }

  absl::Status write_plot(const std::filesystem::path& file,
                          std::string (*draw)(const BacktestReport&)) const {
    if (file.empty()) return absl::OkStatus();
    if (!report_.current.evaluation.quality)
      return absl::FailedPreconditionError(
          "a plot needs both frauds and good orders in the period");
    return base::write_file(file, draw(report_));
  }

  const Shop& shop_;
  const BacktestOptions& options_;
  PastOrders& past_;
  Policy current_;
  std::optional<Policy> candidate_;
  std::string candidate_name_;
  Period training_, test_;  // `training_` is empty unless a model is trained
  std::vector<Example> all_examples_;
  std::span<const Example> examples_;  // from the start of `training_` to the end of `test_`
  BacktestReport report_;              // points into `examples_`
};

constexpr char kBacktestHelp[] =
    "Scores past orders with the current scorer and a candidate, and changes nothing. The\n"
    "candidate is FILE, --model, a model from --train-days, or else the shadow model. With\n"
    "--events, no platform is needed and the current scorer is the rules.\n\n"
    "Examples:\n"
    "  ./bookstore fraud backtest new_rules.json --days 90 --plot thresholds.svg\n"
    "  ./bookstore fraud backtest --events orders.csv --days 7 --train-days 7 "
    "--skip-known-cards\n"
    "  ./bookstore fraud backtest --days 30 --train-days 180 --every 30\n\n";

absl::Status fraud_backtest(Shop& shop, const BacktestOptions& options) {
  if (options.train_days > 0 && !options.input.from_ms && options.input.days == 0)
    return exit_error(kExitUsage, "--train-days: select the test period with --from or --days");
  BOOKSTORE_ASSIGN_OR_RETURN(PastOrders past, open_past_orders(shop, options.input));
  return Backtest(shop, options, past).run();
}

}  // namespace

void add_fraud_backtest(CommandLine& line, CLI::App* fraud) {
  auto& options = line.make<BacktestOptions>();
  CLI::App& command =
      *line.add(fraud, "backtest", "Test rules or a model on past orders", kUsesDatabase,
                [&](Shop& shop) { return fraud_backtest(shop, options); });
  CLI::Option* const file =
      command.add_option("file", options.candidate_file, "rules file or model file to test")
          ->type_name("FILE");
  options.input.declare(command);
  CLI::Option* const version =
      command.add_option("--model", options.candidate_version, "test this stored model")
          ->type_name("VERSION")
          ->excludes(file, "--events");
  command
      .add_option("--train-days", options.train_days,
                  "test a model trained on N days that end one label delay before the test")
      ->check(CLI::Range(1, 36'500).description(""))
      ->type_name("N")
      ->excludes(file, version);
  command.add_flag("--skip-known-cards", options.skip_known_cards,
                   "omit a card after the day on which its fraud became known");
  command.add_option("--changes", options.changes, "number of changed orders to list")
      ->capture_default_str()
      ->check(CLI::Range(0, 1'000'000).description(""))
      ->type_name("N");
  command.add_option("--plot", options.plot, "draw precision and recall against the threshold")
      ->type_name("FILE.svg");
  command.add_option("--plot-baselines", options.baselines_plot, "draw the ranking of each scorer")
      ->type_name("FILE.svg");
  command
      .add_option("--every", options.every_days,
                  "start a test period every N days, and report the range")
      ->check(CLI::Range(1, 36'500).description(""))
      ->type_name("N")
      ->needs("--days")
      ->excludes("--plot", "--plot-baselines");
  command.footer(std::string(kBacktestHelp) + fraud_detection::kEventFileHelp);
}

}  // namespace bookstore::cli
