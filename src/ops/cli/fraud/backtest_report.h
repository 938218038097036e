#pragma once

#include <optional>
#include <string>
#include <vector>

#include "fraud_detection/evaluation/backtest.h"
#include "json/fwd.h"

// The result of `fraud backtest`, and its output as text, JSON and charts. The functions are pure.
namespace bookstore::cli {

inline constexpr char kPlainRegression[] = "plain logistic regression";  // a baseline's name

struct BacktestReport {
  struct Baseline {
    std::string name;
    std::optional<fraud_detection::RankingQuality> quality;
  };
  struct Tested {
    fraud_detection::Policy policy;
    std::string name;
    fraud_detection::Evaluation evaluation;
  };

  fraud_detection::Orders orders;  // not empty
  std::vector<Baseline> baselines;
  Tested current;
  std::optional<Tested> candidate;
  std::vector<fraud_detection::OrderCounts> rule_hits;  // of subject().policy.rules
  size_t changes_listed_max = 0;
  std::vector<std::string> notes;

  // The scorer whose thresholds and rules are shown in detail.
  const Tested& subject() const { return candidate ? *candidate : current; }
};

std::string backtest_text(const BacktestReport& report);
json::Value backtest_json(const BacktestReport& report);
// Returns the main figures of each period and their range. `reports` holds at least one result of
// backtest_json(), whose notes are added to `notes`. rolling_text() formats the result.
json::Value rolling_json(const json::Array& reports, std::vector<std::string> notes);
std::string rolling_text(const json::Value& result);
// These return SVG documents. The report's orders must include a fraud and a good order.
std::string threshold_chart(const BacktestReport& report);
std::string baseline_chart(const BacktestReport& report);

}  // namespace bookstore::cli
