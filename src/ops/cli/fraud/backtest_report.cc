#include "cli/fraud/backtest_report.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "cli/fraud/past_orders.h"
#include "json/json.h"
#include "learning/chart.h"
#include "terminal/text.h"

namespace bookstore::cli {
namespace {

using fraud_detection::OrderCounts;
using fraud_detection::RankingQuality;
using fraud_detection::ThresholdCounts;

const char* backtest_verdict_name(fraud_detection::Verdict verdict) {
  if (verdict == fraud_detection::Verdict::kApprove) return "approve";
  return verdict == fraud_detection::Verdict::kReview ? "review" : "reject";
}

// Returns null if the share is undefined.
json::Value share_or_null(size_t part, size_t whole) {
  if (whole == 0) return nullptr;
  return static_cast<double>(part) / static_cast<double>(whole);
}

json::Value per_day(size_t count, const BacktestReport& report) {
  return share_or_null(count, static_cast<size_t>(fraud_detection::count_days(report.orders)));
}

json::Object with_counts(json::Object row, const OrderCounts& counts) {
  row["orders"] = counts.orders;
  row["frauds"] = counts.frauds;
  row["good"] = counts.good;
  return row;
}

json::Object quality_json(const std::string& name, const std::optional<RankingQuality>& quality) {
  const auto measure = [&](double RankingQuality::*field) {
    return quality ? json::Value((*quality).*field) : json::Value(nullptr);
  };
  return {{"name", name},
          {"auc", measure(&RankingQuality::auc)},
          {"average_precision", measure(&RankingQuality::average_precision)},
          {"card_precision_at_100", measure(&RankingQuality::card_precision)}};
}

json::Value tested_json(const BacktestReport::Tested& tested, const BacktestReport& report) {
  const fraud_detection::Decisions& decisions = tested.evaluation.decisions;
  json::Object row = quality_json(tested.name, tested.evaluation.quality);
  row["review_from"] = tested.policy.review_from();
  row["held"] = decisions.reviewed.orders + decisions.rejected.orders;
  row["frauds_caught"] = decisions.frauds_caught();
  row["good_held"] = decisions.good_held();
  row["good_rejected"] = decisions.rejected.good;
  row["forced"] = decisions.forced;
  row["reviews_per_day"] = per_day(decisions.reviewed.orders, report);
  row["cost_euros"] = decisions.cost_euros;
  return row;
}

// Adds the numbers of changed verdicts by kind, and the latest orders among them.
void add_changes(const BacktestReport& report, json::Object& result) {
  std::map<std::pair<std::string, std::string>, OrderCounts> kinds;
  json::Array counted, listed;
  for (size_t i = report.orders.size(); i-- > 0;) {
    const std::string from = backtest_verdict_name(report.current.evaluation.verdicts[i]);
    const std::string to = backtest_verdict_name(report.subject().evaluation.verdicts[i]);
    if (from == to) continue;
    const fraud_detection::Example& order = *report.orders[i];
    kinds[{from, to}].add(order);
    if (listed.size() == report.changes_listed_max) continue;
    listed.push_back(json::Object{
        {"order_id", order.order_id.empty() ? json::Value(nullptr) : json::Value(order.order_id)},
        {"ordered_at", base::format_rfc3339(order.at_ms)},
        {"amount_euros", order.features[index_of(fraud_detection::Feature::kAmount)]},
        {"from", from},
        {"to", to},
        {"outcome", order.outcome_known ? (order.fraud ? "fraud" : "good") : "unknown"}});
  }
  for (const auto& [kind, counts] : kinds)
    counted.push_back(with_counts({{"from", kind.first}, {"to", kind.second}}, counts));
  result["changes"] = std::move(counted);
  result["changed_orders"] = std::move(listed);
}

json::Array thresholds_json(const BacktestReport& report) {
  const BacktestReport::Tested& subject = report.subject();
  const size_t all_frauds = fraud_detection::count_orders(report.orders).frauds;
  const double review_from = subject.policy.review_from();
  std::set thresholds{0.01, 0.02, 0.05, 0.1, 0.2, 0.3, 0.5, 0.7, 0.9};
  // The table would show the same number twice.
  std::erase_if(thresholds, [&](double value) { return std::abs(value - review_from) < 0.001; });
  thresholds.insert(review_from);
  json::Array rows;
  for (const double threshold : thresholds) {
    const ThresholdCounts held = fraud_detection::counts_at(subject.evaluation.curve, threshold);
    rows.push_back(json::Object{{"threshold", threshold},
                                {"precision", share_or_null(held.frauds, held.frauds + held.good)},
                                {"recall", share_or_null(held.frauds, all_frauds)},
                                {"frauds_caught", held.frauds},
                                {"good_held", held.good},
                                {"held_per_day", per_day(held.frauds + held.good, report)}});
  }
  return rows;
}

json::Array rule_hits_json(const BacktestReport& report) {
  json::Array rows;
  for (size_t i = 0; i < report.rule_hits.size(); ++i) {
    const fraud_detection::Rule& rule = report.subject().policy.rules.rules[i];
    std::vector<std::string> conditions;
    conditions.reserve(rule.when.size());
    for (const auto& [feature, at_least] : rule.when)
      conditions.push_back(absl::StrCat(fraud_detection::feature_name(feature), " >= ", at_least));
    rows.push_back(with_counts(
        {{"code", rule.code}, {"when", absl::StrJoin(conditions, ", ")}, {"weight", rule.weight}},
        report.rule_hits[i]));
  }
  return rows;
}

struct ReportColumn {
  const char* title;
  const char* key;
  int decimals = 0;
};

// Formats an array of JSON objects, so that the text and the JSON output cannot disagree.
std::string report_table(const std::string& title, const json::Value& objects,
                         const std::vector<ReportColumn>& columns) {
  std::vector<std::string> header;
  header.reserve(columns.size());
  for (const ReportColumn& column : columns) header.emplace_back(column.title);
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& object : objects.as_array()) {
    std::vector<terminal::Cell>& row = rows.emplace_back();
    for (const ReportColumn& column : columns) {
      const json::Value& value = object.at(column.key);
      if (value.is_number()) {
        row.push_back({absl::StrFormat("%.*f", column.decimals, value.to_number<double>())});
      } else {
        row.push_back({value.is_string() ? std::string(value.as_string()) : "-"});
      }
    }
  }
  if (rows.empty()) return absl::StrCat("\n", title, ": none\n");
  return absl::StrCat("\n", title, "\n", terminal::format_table(header, rows, false));
}

std::string scorer_tables(const BacktestReport& report, const json::Value& result) {
  json::Array tested;
  tested.push_back(result.at("current"));
  if (report.candidate) tested.push_back(result.at("candidate"));
  json::Array all = result.at("baselines").as_array();
  all.insert(all.end(), tested.begin(), tested.end());
  std::string text;
  if (report.current.evaluation.quality) {
    text = report_table("Ranking", all,
                        {{"scorer", "name"},
                         {"AUC", "auc", 3},
                         {"average precision", "average_precision", 3},
                         {"card precision@100", "card_precision_at_100", 3}});
  }
  return text + report_table("Verdicts (held means reviewed or rejected)", tested,
                             {{"scorer", "name"},
                              {"held", "held"},
                              {"frauds caught", "frauds_caught"},
                              {"good held", "good_held"},
                              {"good rejected", "good_rejected"},
                              {"forced", "forced"},
                              {"reviews a day", "reviews_per_day", 1},
                              {"cost (EUR)", "cost_euros"}});
}

std::string change_tables(const json::Value& result) {
  std::string text = report_table("Changed verdicts", result.at("changes"),
                                  {{"from", "from"},
                                   {"to", "to"},
                                   {"orders", "orders"},
                                   {"frauds", "frauds"},
                                   {"good", "good"}});
  if (result.at("changed_orders").as_array().empty()) return text;
  return text + report_table("Latest changed orders", result.at("changed_orders"),
                             {{"time", "ordered_at"},
                              {"order", "order_id"},
                              {"amount (EUR)", "amount_euros", 2},
                              {"from", "from"},
                              {"to", "to"},
                              {"outcome", "outcome"}});
}

std::string detail_tables(const BacktestReport& report, const json::Value& result) {
  const fraud_detection::Policy& policy = report.subject().policy;
  json::Array matched;
  for (size_t i = 0; i < report.rule_hits.size(); ++i) {
    if (report.rule_hits[i].orders > 0) matched.push_back(result.at("rules").at(i));
  }
  return report_table(absl::StrFormat("Review thresholds for %s, which holds from %.3f",
                                      policy.version(), policy.review_from()),
                      result.at("thresholds"),
                      {{"threshold", "threshold", 3},
                       {"precision", "precision", 3},
                       {"recall", "recall", 3},
                       {"frauds caught", "frauds_caught"},
                       {"good held", "good_held"},
                       {"held a day", "held_per_day", 1}}) +
         report_table(absl::StrFormat("Rules of %s that matched (%d of %d)", policy.rules.version,
                                      matched.size(), report.rule_hits.size()),
                      matched,
                      {{"rule", "code"},
                       {"weight", "weight", 2},
                       {"hits", "orders"},
                       {"frauds", "frauds"},
                       {"when", "when"}});
}

std::string backtest_summary(const BacktestReport& report) {
  const OrderCounts counts = fraud_detection::count_orders(report.orders);
  return absl::StrFormat("%d orders with %d frauds, %s to %s", counts.orders, counts.frauds,
                         format_utc_date(report.orders.front()->at_ms),
                         format_utc_date(report.orders.back()->at_ms));
}

constexpr ReportColumn kRollingMeasures[] = {{"orders", "orders"},
                                             {"frauds", "frauds"},
                                             {"average precision", "average_precision", 3},
                                             {"baseline", "baseline_average_precision", 3},
                                             {"gain", "gain", 3},
                                             {"frauds caught", "frauds_caught"},
                                             {"good held", "good_held"},
                                             {"forced", "forced"}};

// The baseline is the plain regression if one was fitted, and otherwise the current scorer.
json::Object rolling_period(const json::Value& report) {
  const json::Value* baseline = &report.at("current");
  const json::Value& candidate = report.at("candidate");
  json::Object row = (candidate.is_null() ? *baseline : candidate).as_object();
  for (const char* key : {"first_day", "orders", "frauds"}) row[key] = report.at(key);
  for (const json::Value& other : report.at("baselines").as_array()) {
    if (other.at("name") == kPlainRegression) baseline = &other;
  }
  const json::Value& precision = baseline->at("average_precision");
  row["baseline"] = baseline->at("name");
  row["baseline_average_precision"] = precision;
  row["gain"] = nullptr;
  if (!precision.is_null())
    row["gain"] = row.at("average_precision").as_double() - precision.as_double();
  return row;
}

// Periods in which a measure is undefined do not count for it.
json::Object rolling_range(const json::Array& periods) {
  json::Object minimum, mean, maximum;
  for (const ReportColumn& measure : kRollingMeasures) {
    std::vector<double> values;
    for (const json::Value& period : periods) {
      const json::Value& value = period.at(measure.key);
      if (value.is_number()) values.push_back(value.to_number<double>());
    }
    minimum[measure.key] = mean[measure.key] = maximum[measure.key] = nullptr;
    if (values.empty()) continue;
    minimum[measure.key] = std::ranges::min(values);
    mean[measure.key] =
        std::reduce(values.begin(), values.end()) / static_cast<double>(values.size());
    maximum[measure.key] = std::ranges::max(values);
  }
  return {{"minimum", minimum}, {"mean", mean}, {"maximum", maximum}};
}

}  // namespace

json::Value backtest_json(const BacktestReport& report) {
  json::Object result = with_counts({{"first_day", format_utc_date(report.orders.front()->at_ms)},
                                     {"last_day", format_utc_date(report.orders.back()->at_ms)}},
                                    fraud_detection::count_orders(report.orders));
  json::Array baselines;
  for (const auto& [name, quality] : report.baselines)
    baselines.push_back(quality_json(name, quality));
  result["baselines"] = std::move(baselines);
  result["current"] = tested_json(report.current, report);
  result["candidate"] = report.candidate ? tested_json(*report.candidate, report) : json::Value();
  add_changes(report, result);
  result["thresholds"] = thresholds_json(report);
  result["rules"] = rule_hits_json(report);
  result["notes"] = json::Array(report.notes.begin(), report.notes.end());
  return result;
}

std::string backtest_text(const BacktestReport& report) {
  const json::Value result = backtest_json(report);
  std::string text = backtest_summary(report) + "\n" + scorer_tables(report, result);
  if (report.candidate) text += change_tables(result);
  text += detail_tables(report, result);
  if (!report.notes.empty()) text += "\n" + absl::StrJoin(report.notes, "\n") + "\n";
  return text;
}

json::Value rolling_json(const json::Array& reports, std::vector<std::string> notes) {
  json::Array periods;
  for (const json::Value& report : reports) {
    periods.push_back(rolling_period(report));
    for (const json::Value& note : report.at("notes").as_array()) {
      std::string text(note.as_string());
      if (std::ranges::count(notes, text) == 0) notes.push_back(std::move(text));
    }
  }
  return json::Object{{"periods", periods},
                      {"range", rolling_range(periods)},
                      {"notes", json::Array(notes.begin(), notes.end())}};
}

std::string rolling_text(const json::Value& result) {
  json::Array rows = result.at("periods").as_array();
  for (const auto& [name, figures] : result.at("range").as_object())
    rows.emplace_back(figures).as_object()["first_day"] = name;
  std::vector<ReportColumn> columns = {{"first day", "first_day"}};
  for (const ReportColumn& measure : kRollingMeasures) columns.push_back(measure);
  std::string text;
  for (const json::Value& note : result.at("notes").as_array())
    absl::StrAppend(&text, note.as_string().c_str(), "\n");
  return text + report_table(absl::StrCat(rows[0].at("name").as_string().c_str(), " against ",
                                          rows[0].at("baseline").as_string().c_str()),
                             rows, columns);
}

std::string threshold_chart(const BacktestReport& report) {
  constexpr int kSteps = 200;
  const BacktestReport::Tested& subject = report.subject();
  const auto all_frauds = static_cast<double>(subject.evaluation.curve.back().frauds);
  learning::LineChart::Line precision{"precision"}, recall{"recall"};
  for (int step = 0; step <= kSteps; ++step) {
    const double threshold = static_cast<double>(step) / kSteps;
    const ThresholdCounts held = fraud_detection::counts_at(subject.evaluation.curve, threshold);
    const auto frauds = static_cast<double>(held.frauds), good = static_cast<double>(held.good);
    recall.points.push_back({threshold, frauds / all_frauds});
    if (frauds + good > 0) precision.points.push_back({threshold, frauds / (frauds + good)});
  }
  return learning::to_svg(learning::LineChart{
      .title = subject.policy.version() + ": " + backtest_summary(report),
      .x_label = "review threshold",
      .lines = {precision, recall},
      .markers = {{report.candidate ? "candidate" : "in use", subject.policy.review_from()}}});
}

std::string baseline_chart(const BacktestReport& report) {
  learning::BarChart chart{.title = "Fraud detection: " + backtest_summary(report),
                           .groups = {{"Average precision"}, {"Card precision@100"}}};
  const auto add = [&](const std::string& name, const RankingQuality& quality, bool ours) {
    chart.groups[0].bars.push_back({name, quality.average_precision, ours});
    chart.groups[1].bars.push_back({name, quality.card_precision, ours});
  };
  for (const auto& [name, quality] : report.baselines) add(name, *quality, false);
  add(report.current.name, *report.current.evaluation.quality, true);
  if (report.candidate) add(report.candidate->name, *report.candidate->evaluation.quality, true);
  return learning::to_svg(chart);
}

}  // namespace bookstore::cli
