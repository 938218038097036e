#include <algorithm>
#include <cstdio>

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

struct BacktestOptions {
  PastOrderOptions input;
  std::filesystem::path candidate_file;
  std::string candidate_version;
  int64_t train_days = 0;  // 0: no model is trained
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
    select_periods();
    BOOKSTORE_ASSIGN_OR_RETURN(examples_,
                               past_.read({training_.from_ms, test_.until_ms}, label_delay_ms()));
    BOOKSTORE_RETURN_IF_ERROR(select_orders());
    if (options_.train_days > 0) BOOKSTORE_RETURN_IF_ERROR(train_candidate());
    BOOKSTORE_RETURN_IF_ERROR(evaluate_scorers());
    add_notes();
    BOOKSTORE_RETURN_IF_ERROR(write_plot(options_.plot, threshold_chart));
    BOOKSTORE_RETURN_IF_ERROR(write_plot(options_.baselines_plot, baseline_chart));
    const std::string output =
        shop_.as_json ? json::write(backtest_json(report_)) + "\n" : backtest_text(report_);
    std::fputs(output.c_str(), stdout);
    return absl::OkStatus();
  }

 private:
  using Example = fraud_detection::Example;
  using Policy = fraud_detection::Policy;

  base::DurationMs label_delay_ms() const { return options_.input.label_delay_ms(); }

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

  void select_periods() {
    test_ = options_.input.period(past_.end_ms);
    training_ = {test_.from_ms, test_.from_ms};
    if (options_.train_days == 0) return;
    training_.until_ms = std::max<base::WallMs>(test_.from_ms - label_delay_ms(), 0);
    training_.from_ms = std::max<base::WallMs>(
        training_.until_ms - options_.train_days * fraud_detection::kDayMs, 0);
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
      past_.notes.push_back(model->version +
                            " was trained on some of these orders, so its figures are too good.");
      return absl::OkStatus();
    }
    std::erase_if(report_.orders, [&](const Example* order) { return order->at_ms <= last_ms; });
    past_.notes.push_back("Only orders after the training period of " + model->version +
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
    past_.notes.push_back(absl::StrCat("The model was trained on ", model->trained_on.orders,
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
      add_baseline("plain logistic regression", [&](const Example& order) {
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
    std::vector<std::string>& notes = report_.notes = past_.notes;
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
  fraud_detection::Period training_, test_;  // `training_` is empty unless a model is trained
  std::vector<Example> examples_;
  BacktestReport report_;  // points into `examples_`
};

constexpr char kBacktestHelp[] =
    "Scores past orders with the current scorer and a candidate, and changes nothing. The\n"
    "candidate is FILE, --model, a model from --train-days, or else the shadow model. With\n"
    "--events, no platform is needed and the current scorer is the rules.\n\n"
    "Examples:\n"
    "  ./bookstore fraud backtest new_rules.json --days 90 --plot thresholds.svg\n"
    "  ./bookstore fraud backtest --events orders.csv --days 7 --train-days 7 "
    "--skip-known-cards\n\n";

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
  command.footer(std::string(kBacktestHelp) + fraud_detection::kEventFileHelp);
}

}  // namespace bookstore::cli
